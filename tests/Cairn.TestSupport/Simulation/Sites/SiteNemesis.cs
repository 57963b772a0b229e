using Cairn.Objects.Changes;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Network;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>Cuts and slows links, kills and stops sites or nodes, sets their clocks wrong, and has their logs give followers up.</summary>
/// <remarks>Each fault ends by itself. One nemesis at a time may touch processes.</remarks>
internal sealed class SiteNemesis(SimFederation federation, SimRandom random)
{
    /// <summary>A site's stamps never go back: after its clock was ahead they stay so until this time.</summary>
    public TimeSpan StampsRightAt { get; private set; }

    private World World => federation.World;

    private NetworkFaults Faults => federation.Network.Faults;

    public async Task BreakLinksAsync(TimeSpan end)
    {
        while (World.Now < end)
        {
            await WaitAsync(4);
            string one = random.Pick(federation.Sites).Address.Host;
            string[] others = [.. federation.Sites.Select(site => site.Address.Host).Where(other => other != one && random.Chance(0.7))];
            LinkQuality slow = new()
            {
                Jitter = TimeSpan.FromMilliseconds(random.Pick([50, 700])), Detour = 0.1, Break = random.Pick([0, 0.02]),
                DetourDelay = TimeSpan.FromSeconds(random.Pick([2, 12])),
            };
            random.Pick<Action>(
            [
                () => Faults.Split([one], others),
                () => Faults.Deafen(one, others),
                () => Faults.Mute(one, others),
                () => Array.ForEach(others, other => Faults.SetQuality(one, other, slow)),
            ])();
            await WaitAsync(random.Pick([2, 8, 20]));
            Faults.Clear();
        }
    }

    /// <param name="end">No fault begins after it.</param>
    /// <param name="mayMistime">Clocks may be wrong by more than sites put up with.</param>
    public async Task BreakSitesAsync(TimeSpan end, bool mayMistime)
    {
        while (World.Now < end)
        {
            await WaitAsync(5);
            SimSite site = random.Pick(federation.Sites);
            if (federation.Sites.OfType<SimClusterSite>().FirstOrDefault() is { } cluster && random.Chance(0.6))
            {
                await BreakNodeAsync(cluster);
                continue;
            }

            switch (random.PickWeighted([4, 1, 3, 2, 2]))
            {
                case 0:
                    site.Kill(losesPower: random.Chance(0.5));
                    await WaitAsync(random.Pick([1, 8]));
                    await site.StartAsync();
                    break;
                case 1:
                    await site.StopAsync();
                    await site.StartAsync();
                    break;
                case 2:
                    site.Pause();
                    await WaitAsync(random.Pick([2, 20]));
                    site.Resume();
                    break;
                case 3:
                    site.Skew = TimeSpan.FromSeconds(random.Pick<double>(mayMistime ? [1, -1, 30, -30] : [0.5, -0.5]));
                    World.Record(site.Name, "clock is wrong", "", (long)site.Skew.TotalMilliseconds);
                    await WaitAsync(5);
                    StampsRightAt = new[] { StampsRightAt, World.Now + site.Skew }.Max();
                    site.Skew = mayMistime ? TimeSpan.Zero : site.Skew;
                    break;
                default:
                    await LapseAsync(site);
                    break;
            }
        }
    }

    /// <summary>What the log does to a site that is away past its limit.</summary>
    public static Task LapseAsync(SimSite site) => site.CallAsync(async store =>
    {
        foreach (ChangeFollower follower in (await store.Changes.ListFollowersAsync(default)).Demand())
        {
            await store.Changes.EndAsync(follower.Name, default);
        }

        return true;
    });

    // The first node works for its site, so it is hit most. Cut off or frozen, it may go on doing so beside the next one.
    private async Task BreakNodeAsync(SimClusterSite site)
    {
        SimNode node = site.Nodes[random.PickWeighted([3, 1, 1])];
        string[] others = [.. site.Nodes.Where(other => other != node).Select(other => other.Address.Host)];
        (Action begin, Action end) = random.Pick<(Action, Action)>(
        [
            (() => node.Kill(losesPower: random.Chance(0.5)), node.Start),
            (node.Process.Pause, node.Process.Resume),
            (() => site.Faults.Split([node.Address.Host], others), site.Faults.Clear),
            (() => site.Faults.Split([node.Address.Host], [random.Pick(others)]), site.Faults.Clear),
        ]);
        begin();
        await WaitAsync(random.Pick([2, 8, 20]));
        end();
        await site.StartAsync();
    }

    private Task WaitAsync(double mostSeconds) => World.DelayAsync(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(mostSeconds)));
}
