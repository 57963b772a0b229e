using System.Diagnostics;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>The scripts that qualify a release never count a stale, failed or skipped result.</summary>
/// <remarks>The class is not in the gate, because the gate must run on a machine without Git.</remarks>
[Trait("suite", "slow")]
public sealed class QualificationTests
{
    [Fact]
    public async Task The_scripts_pass_their_checks_with_stand_ins()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "eng/testing/self-test.sh"))
        {
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start)!;
        string errors = await process.StandardError.ReadToEndAsync(cancellation);
        await process.WaitForExitAsync(cancellation);
        Assert.True(process.ExitCode == 0, errors);
    }

    /// <summary>An edit of a page does not cause a rebuild, so a project may only put a page into its package.</summary>
    [Fact]
    public void No_project_compiles_or_embeds_a_page() => TidyAssert.None(
        from path in Repository.Files(".csproj", ".props", ".targets")
        from line in Repository.Read(path).Split('\n')
        where line.Contains("Include=", StringComparison.Ordinal)
        where line.Contains(".md", StringComparison.Ordinal) || line.Contains("docs/", StringComparison.Ordinal)
        where !line.Contains("Pack=\"true\"", StringComparison.Ordinal)
        select $"{path} builds with a page: {line.Trim()}");
}
