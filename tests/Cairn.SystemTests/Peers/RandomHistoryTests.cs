using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Cairn and a real peer get the same random operations, and must agree.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class RandomHistoryTests
{
    [Theory]
    [InlineData("migration.py", "50")]
    [InlineData("permissions.py", "100")]
    [InlineData("iceberg.py", "20")]
    public async Task Random_histories_show_no_difference(string script, string histories) => Assert.Contains(
        $"{histories} histories without a difference",
        await PeerScript.RunAsync(script, "--histories", histories),
        StringComparison.Ordinal);

    [Fact]
    public async Task Random_command_lines_mean_the_same_as_in_the_AWS_CLI() => Assert.Contains(
        "500 command lines without a difference",
        await PeerScript.RunAsync("aws_cli.py"),
        StringComparison.Ordinal);
}
