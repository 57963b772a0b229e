namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
public sealed class KilledTransactionTests
{
    [Fact]
    public async Task A_node_that_is_killed_during_200_transactions_leaves_each_one_whole_or_absent() =>
        Assert.StartsWith("ok:", await AnalystScript.RunAsync("killed_transactions.py"));
}
