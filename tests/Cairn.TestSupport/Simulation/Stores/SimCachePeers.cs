using Cairn.Objects.Caching;
using Cairn.Objects.Store;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>All coordinators of a run forget a record that one of them has changed.</summary>
internal sealed class SimCachePeers(Func<IReadOnlyList<ObjectStore>> stores) : ICachePeers
{
    public ValueTask<bool> TryForgetAsync(string record, CancellationToken cancellationToken)
    {
        foreach (ObjectStore store in stores())
        {
            store.Forget(record);
        }

        return ValueTask.FromResult(true);
    }
}
