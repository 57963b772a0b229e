namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
public sealed class CopyClientTests
{
    [Fact]
    public async Task Drivers_get_the_same_results_from_COPY_and_cursors_as_in_PostgreSQL() =>
        Assert.Contains("check_connectorx", await AnalystScript.RunAsync("copy_clients.py"));
}
