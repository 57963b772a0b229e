using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Briefly cuts each coordinator off from different drives, so that their quorums overlap least.</summary>
internal sealed class LinkCuts(SimStore store)
{
    private readonly SimRandom _random = SimRandom.Named(store.World.Seed, "cuts");
    private int _oldWidth = store.Layout.Width;

    public async Task CutOnceAsync()
    {
        _oldWidth = store.Layout.CodeChange?.OldStandard.Total ?? _oldWidth;
        SimLayoutNode[] nodes = [.. store.Elasticity!.CoordinatingNodes];
        foreach (SimLayoutNode node in nodes)
        {
            int[] places = DrawPlaces();
            node.KnowsOfCut = _random.Chance(0.5);
            node.CutOff.UnionWith(places.Select(place => store.Bays[place].Id));
            store.World.Record(node.Name, "cut off from", string.Join(' ', places));
        }

        await store.World.DelayAsync(_random.Between(TimeSpan.Zero, 6 * store.Elasticity.Timing.Slowest));
        store.World.Record("nemesis", "ends the cuts");
        foreach (SimLayoutNode node in nodes.Where(node => node.CutOff.Count > 0))
        {
            node.CutOff.Clear();
            if (node.KnowsOfCut)
            {
                node.Store!.Healing.OnDriveChanged();
            }
        }
    }

    // Until positions move, the old positions are on the disks in the first places.
    private int[] DrawPlaces()
    {
        IEnumerable<int> all = Enumerable.Range(0, store.Bays.Count);
        IEnumerable<int> old = all.Take(_oldWidth).OrderBy(_ => _random.NextUInt64());
        return _random.Next(5) switch
        {
            0 => [],
            1 => [.. all.Skip(_oldWidth)],
            2 => [.. old.Take(store.Layout.StandardParity)],
            3 => [.. old.Take(Math.Max(1, store.Layout.Width - store.Layout.WriteQuorum))],
            _ => [.. all.Where(_ => _random.Chance(0.25))],
        };
    }
}
