using Cairn.Cluster.Transport;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine;

/// <summary>Decides whether this node may follow a ballot that is far in the future.</summary>
/// <remarks>
/// Purpose: a node that follows such a ballot spreads it to every key that it writes. In a cluster, releases up to 0.4.0 refuse
/// those keys, so the layout must exclude these releases first. A single node of any release follows its own ballots.
/// Concurrency: any caller. Only one at a time asks the other nodes. See: docs/design/clocks.md.
/// </remarks>
internal sealed class FutureBallots(StoreEngine engine, VersionRequirement requirement)
{
    /// <summary>While an older node remains, each failing request would otherwise poll all nodes.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly AsyncLock _asking = new();
    private volatile bool _isAllowed;
    private long? _refusedAt;

    public bool MayFollow(Ballot ballot) =>
        _isAllowed
        || !ballot.Time.IsAheadOf(engine.Environment.Time.GetUtcNow(), engine.Options.MaxClockLead)
        || requirement.IsMet(ProtocolRange.WithIntegrity)
        || engine.Drives.All(drive => drive.IsOwn);

    /// <summary>Excludes older releases from the cluster, unless one of them is running.</summary>
    public async ValueTask TryAllowAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        using AsyncLock.Holder held = await _asking.AcquireAsync(cancellationToken);
        if (_isAllowed || (_refusedAt is { } refused && time.GetElapsedTime(refused) < RetryPause))
        {
            return;
        }

        // Until the clocks have agreed, the ballot may be right and this node's clock behind.
        _isAllowed = time is not NodeClock { IsConfirmed: false }
            && await requirement.TryImposeAsync(ProtocolRange.WithIntegrity, cancellationToken);
        if (!_isAllowed)
        {
            _refusedAt = time.GetTimestamp();
            engine.Background.NoteFailure(new IOException(
                "Requests fail because the drives hold timestamps from a clock that was far ahead of this node's. "
                + "Synchronize the clocks, start the nodes that are offline, and upgrade all nodes to release 0.5.0 or later."));
        }
    }
}
