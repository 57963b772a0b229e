using Cairn.Objects.Engine;
using Cairn.Security.Keys;
using Cairn.Server.Composition;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Security.Keys;

public sealed class SpareKeyTests
{
    private readonly StoreEnvironment _environment =
        new(TimeProvider.System, new SimEntropy(new SimRandom(1)), new ThreadPoolScheduler());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Rolling_changes_with_repeated_restarts_lock_no_node_out()
    {
        List<byte[]>[] spares = [[], [], []];
        StoreKeyring[] nodes = [.. spares.Select(saved => Start("first", saved))];
        (StoreKeyRecord record, _) = await nodes[0].CreateAsync(Token);
        foreach (string password in (string[])["first", "second", "third", "second", "fourth"])
        {
            foreach (int node in (int[])[0, 0, 1, 0, 2])
            {
                nodes[node] = Start(password, spares[node]);
                record = await nodes[node].RenewAsync(record, Token) ?? record;
                foreach (StoreKeyring keyring in nodes)
                {
                    Assert.NotNull(await keyring.OpenAsync(record, Token));
                }
            }
        }

        record = await Start("fourth", []).RenewAsync(record, Token) ?? record;
        Assert.Null(await Start("second", []).OpenAsync(record, Token));
        Assert.NotNull(await Start("fourth", []).OpenAsync(record, Token));
    }

    private StoreKeyring Start(string password, List<byte[]> saved) => new(password, null, _environment)
    {
        Iterations = 1,
        SpareKeys = [.. saved.Distinct()],
        SaveSpareKeyAsync = key =>
        {
            saved.Add(key);
            return Task.CompletedTask;
        },
    };
}
