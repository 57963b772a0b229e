using Cairn.Operator.Resources;

namespace Cairn.Operator.Control;

/// <summary>Brings the world closer to what the resources of one kind declare.</summary>
/// <remarks>
/// Concurrency: calls for different resources overlap, and calls for one resource do not.
/// Failure: an exception sets Ready to False, and the call is repeated with backoff. The process can die at any point.
/// </remarks>
internal interface IReconciler
{
    ResourceKind Kind { get; }

    /// <summary>Runs one pass, also for a resource that is being deleted, and returns the time until the next one.</summary>
    /// <param name="pass">The resource and its status, which the caller saves afterwards.</param>
    /// <param name="cancellationToken">Is canceled when the pass takes too long, and before another process can become the leader.</param>
    Task<TimeSpan> ReconcileAsync(Reconciliation pass, CancellationToken cancellationToken);
}
