namespace Cairn.Objects.Changes;

/// <summary>The part of a worker that a <see cref="DeliveryQueue{TItem, TOutcome}"/> calls.</summary>
/// <remarks>Concurrency: every call begins within a step of the worker. Only a send continues after the step has ended.</remarks>
public interface IDeliverySender<in TItem, TOutcome>
{
    /// <summary>The number of items that may be in flight now.</summary>
    int MaxInFlight { get; }

    /// <summary>Sends one item. It must not touch the worker's state after its first await.</summary>
    Task<TOutcome> SendAsync(TItem item, CancellationToken stopping);

    /// <summary>Records the outcome of a send in the worker's state.</summary>
    /// <returns>
    /// IsDone is true if the item is delivered or quarantined. Otherwise the item is sent again, and an error means that the target
    /// fails as a whole.
    /// </returns>
    ValueTask<(bool IsDone, string? Error)> SettleAsync(TItem item, TOutcome outcome, CancellationToken stopping);
}
