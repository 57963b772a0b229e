using Cairn.Cluster.Agreement;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Agreement;
using Xunit;

namespace Cairn.UnitTests.Cluster;

/// <summary>Readers and a writer of the agreed document, on simulated nodes that are healthy but sync slowly.</summary>
public sealed class SlowVoteTests
{
    [Theory]
    [InlineData(3, 1500, 1)]
    [InlineData(4, 600, 2)]
    [InlineData(4, 1500, 3)]
    [InlineData(5, 600, 4)]
    [InlineData(5, 1500, 5)]
    public void Proposers_do_not_outbid_each_other_until_they_fail(int nodes, int syncMs, ulong seed)
    {
        World world = new(seed);
        world.Run(async () =>
        {
            SimAgreement cluster = new(world, nodes);
            cluster.Heal();
            await cluster.EnterAsync();
            cluster.Slow(TimeSpan.FromMilliseconds(syncMs));
            Task changes = Task.WhenAll(ChangeAsync(cluster.Propose(0)), ChangeAsync(cluster.Propose(1)));
            await Task.WhenAll(Enumerable.Range(2, 5).Select(async reader =>
            {
                DocumentAgreement agreement = cluster.Propose(reader);
                while (!changes.IsCompleted)
                {
                    Assert.NotNull(await agreement.ReadAsync(default));
                    await world.DelayAsync(TimeSpan.FromMilliseconds(200));
                }
            }));
            await changes;
        });
    }

    private static async Task ChangeAsync(DocumentAgreement agreement)
    {
        for (int change = 0; change < 5; change++)
        {
            AgreedDocument? present = await agreement.ReadAsync(default);
            Assert.NotNull(present);
            AgreedDocument next = present with { Deployment = SimAgreement.Deployment, Version = present.Version + 1 };
            ChangeResult result = await agreement.TryChangeAsync(next, default);
            Assert.InRange(result.Current.Version, next.Version, long.MaxValue);
        }
    }
}
