using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Events;

/// <summary>The transport to one receiver of events.</summary>
/// <remarks>Concurrency: several events at once, never two of one key.</remarks>
public interface IEventTarget
{
    /// <summary>Id and kind in lower case, such as primary:webhook. The same on all nodes.</summary>
    string Name { get; }

    /// <summary>Sends one event, within a limited time.</summary>
    /// <returns>Null if the receiver has it. Otherwise the event is sent again later.</returns>
    Task<DeliveryFailure?> SendAsync(ObjectEvent told, CancellationToken cancellationToken);
}
