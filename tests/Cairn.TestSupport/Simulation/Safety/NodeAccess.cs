using Cairn.Objects.Store;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Safety;

/// <summary>A client that uses one node, and waits for its response however long that takes.</summary>
internal sealed class NodeAccess(SimNode node) : StoreAccess
{
    public override Task<T> CallAsync<T>(Func<ObjectStore, Task<T>> call) => node.CallAsync(call);
}
