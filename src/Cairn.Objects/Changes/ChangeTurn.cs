using Cairn.Objects.Engine;

namespace Cairn.Objects.Changes;

/// <summary>Decides when this node takes over work on the change log that is making no progress.</summary>
/// <remarks>
/// Rule: the first node of the <see cref="NodeOrder"/> starts at once, and each further node waits two more seconds without progress.
/// A node that has made progress goes on without waiting until it sees another node doing the same work. Two nodes working at once do
/// no harm, so the nodes need not agree on the order.
/// Concurrency: one caller at a time.
/// </remarks>
/// <typeparam name="T">A measure of progress, which rises whenever any node advances the work.</typeparam>
/// <param name="engine">The store.</param>
/// <param name="work">The name of the work in the node order, or null to start at the first node.</param>
internal sealed class ChangeTurn<T>(StoreEngine engine, string? work)
    where T : struct, IComparable<T>
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <summary>The delay after a failure. A failed attempt may cost the drives as much as a successful one.</summary>
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);

    private (T State, long Since)? _left;
    private long? _failed;
    private bool _isOwn;

    public bool IsAtRest => _left is null;

    /// <summary>Returns whether this node should work now. Call it while there is work left.</summary>
    /// <param name="state">The current progress.</param>
    /// <param name="pause">An extra delay that applies to every node.</param>
    public bool IsDue(T state, TimeSpan pause)
    {
        if (_failed is { } failed && engine.Environment.Time.GetElapsedTime(failed) < Retry)
        {
            return false;
        }

        if (_left is not { } left || left.State.CompareTo(state) < 0)
        {
            _left = left = (state, engine.Environment.Time.GetTimestamp());
        }

        int rank = _isOwn ? 0 : NodeOrder.OfAll(engine.Placement).ComputeRank(work) ?? 0;
        return engine.Environment.Time.GetElapsedTime(left.Since) >= pause + (rank * Wait);
    }

    /// <summary>Records that no work is left.</summary>
    public void Rest() => _left = null;

    /// <summary>Records that this node has made progress.</summary>
    public void Keep() => (_isOwn, _failed) = (true, null);

    /// <summary>Records that this node's attempt has failed.</summary>
    public void Fail() => _failed = engine.Environment.Time.GetTimestamp();

    /// <summary>Records that another node is doing the same work.</summary>
    public void Yield() => (_isOwn, _left) = (false, null);
}
