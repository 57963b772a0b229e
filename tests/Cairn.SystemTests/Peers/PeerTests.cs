using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Runs the scripts that test Cairn with real peers. Each starts its own servers, and says at its top what it checks.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class PeerTests
{
    [Theory]
    [InlineData("migration.py", "50")]
    [InlineData("permissions.py", "100")]
    [InlineData("iceberg.py", "20")]
    public async Task Random_histories_show_no_difference(string script, string histories) => Assert.Contains(
        $"{histories} histories without a difference", await RunAsync(script, "--histories", histories), StringComparison.Ordinal);

    [Fact]
    public async Task Random_command_lines_mean_the_same_as_in_the_AWS_CLI() => Assert.Contains(
        "500 command lines without a difference", await RunAsync("aws_cli.py"), StringComparison.Ordinal);

    [Theory]
    [InlineData("ansible_bucket.py")]
    [InlineData("aws_labels.py")]
    [InlineData("garage.py")]
    [InlineData("habits.py")]
    [InlineData("helm.py")]
    [InlineData("helm_pods.py")]
    [InlineData("in_place.py")]
    [InlineData("in_place_cluster.py")]
    [InlineData("metrics.py")]
    [InlineData("minio_drives.py")]
    [InlineData("objects.py")]
    [InlineData("opentofu.py")]
    [InlineData("proxy.py")]
    [InlineData("pull.py")]
    [InlineData("transfers.py")]
    [InlineData("vended.py")]
    public async Task A_session_with_a_peer_succeeds(string script) => Assert.Equal("ok", (await RunAsync(script)).Trim());

    private static async Task<string> RunAsync(string script, params string[] arguments)
    {
        using ScratchFolder scratch = new();
        ForeignProgram python = new(InstalledPrograms.PeersPython, scratch.Location, new Dictionary<string, string>
        {
            ["CAIRN_EXECUTABLE"] = CairnExecutable.FilePath,
            ["AWS_CLI_PYTHON"] = InstalledPrograms.Current("python"),
            ["TRINO_HOME"] = InstalledPrograms.TrinoFolder,
            ["KUBERNETES_HOME"] = InstalledPrograms.KubernetesFolder,
            ["MOTO_SERVER"] = InstalledPrograms.MotoServer,
            ["TMPDIR"] = scratch.Location,
        });
        string path = Path.Combine(RepositoryFolder.Root, "tests", "Cairn.SystemTests", "Peers", "Python", script);
        return (await python.RunAsync(["-B", path, .. arguments], TimeSpan.FromMinutes(30))).EnsureSuccess().Output;
    }
}
