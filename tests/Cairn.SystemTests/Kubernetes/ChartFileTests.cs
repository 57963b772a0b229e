using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>The checks of the Helm charts that need no cluster.</summary>
[Trait("suite", "interop")]
public sealed class ChartFileTests
{
    [Theory]
    [InlineData("deploy/helm/cairn")]
    [InlineData("deploy/helm/cairn --values deploy/helm/example-values.yaml")]
    [InlineData("deploy/helm/cairn-operator")]
    public Task Chart_passes_the_linter(string arguments) => CallAsync($"helm lint --strict {arguments}");

    [Fact]
    public Task Plain_manifests_are_what_the_chart_generates() =>
        CallAsync("eng/packaging/manifests.sh | diff deploy/kubernetes/cairn.yaml -");

    private static async Task CallAsync(string command)
    {
        string programs = Path.Combine(InstalledPrograms.KubernetesFolder, "bin");
        ForeignProgram.Require(programs);
        using var home = new ScratchFolder();
        Dictionary<string, string> environment = new() { ["PATH"] = $"{programs}:/usr/bin:/bin" };
        await new ForeignProgram("/bin/bash", home.Location, environment)
            .CallAsync("-eo", "pipefail", "-c", $"cd \"$1\"; {command}", "bash", RepositoryFolder.Root);
    }
}
