using Cairn.Objects.Events;
using Cairn.Objects.Store;
using Cairn.Primitives.Jobs;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>A receiver of all events of all buckets, which outlives the nodes.</summary>
public sealed class SimEventTarget : IEventTarget
{
    public string Name => "test:memory";

    public bool IsAway { get; set; }

    public IList<ObjectEvent> Received { get; } = [];

    public void Attach(ObjectStore store)
    {
        ArgumentNullException.ThrowIfNull(store);
        store.Events.Start([this], _ => [new EventRule("all", Name, EventKinds.Created | EventKinds.Removed, "", "")]);
    }

    public Task<DeliveryFailure?> SendAsync(ObjectEvent told, CancellationToken cancellationToken)
    {
        if (!IsAway)
        {
            Received.Add(told);
        }

        return Task.FromResult(IsAway ? new DeliveryFailure("it is away") : null);
    }
}
