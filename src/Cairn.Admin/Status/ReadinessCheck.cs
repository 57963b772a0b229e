using Cairn.Client.Admin;
using Cairn.Http.Calls;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Primitives.Resources;

namespace Cairn.Admin.Status;

/// <summary>Decides whether requests are welcome here, and says why not.</summary>
/// <remarks>
/// Steps: (1) what is known in memory, and the room on the drives; (2) only when that speaks for the node, a real read through a quorum.
/// Invariants: a lost write quorum is named and does not make a node unready, or a balancer would take away the reads as
/// well; nor does a layout on its way. A clock that is wrong beyond what signatures bear may (<see cref="ClockReasons"/>).
/// Strangers may ask: no other node is named.
/// </remarks>
public sealed class ReadinessCheck(ObjectStore store, ClusterSources cluster, ServingState serving, TimeProvider time)
{
    /// <summary>A probe that waits longer has its answer.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The node's bounded resources.</summary>
    public NodeResources Resources { get; init; } = new();

    public async Task<ReadinessReport> RunAsync(CancellationToken cancellationToken)
    {
        QuorumStatus quorum = await store.ReadQuorumStatusAsync(withoutOwnDrives: false, cancellationToken);
        List<ReadinessReason> reasons = [.. FindReasons(quorum)]; // (1)
        if (reasons.TrueForAll(reason => !reason.IsBlocking) && await TryReadAsync(cancellationToken) is { } failure) // (2)
        {
            reasons.Add(failure);
        }

        return new ReadinessReport
        {
            IsReady = reasons.TrueForAll(reason => !reason.IsBlocking),
            CanRead = quorum.CanRead,
            CanWrite = quorum.CanWrite,
            Reasons = reasons,
        };
    }

    private IEnumerable<ReadinessReason> FindReasons(QuorumStatus quorum)
    {
        if (serving.Startup is { } startup)
        {
            yield return new ReadinessReason("starting", true, startup.Reason);
        }

        if (serving.IsLeaving)
        {
            yield return new ReadinessReason("leaving", true, "The node is shutting down and is finishing the requests in progress.");
        }

        if (!quorum.CanRead)
        {
            yield return new ReadinessReason(
                "readQuorum",
                true,
                $"{quorum.Unreadable} of {quorum.Partitions} partitions have {DescribeLack(quorum.ReadQuorum)}, "
                + "so reads from them fail.");
        }

        if (quorum.Unwritable > quorum.WithoutRoom)
        {
            yield return new ReadinessReason(
                "writeQuorum",
                false,
                $"{quorum.Unwritable - quorum.WithoutRoom} of {quorum.Partitions} partitions have "
                + $"{DescribeLack(quorum.WriteQuorum)}, so writes to them are rejected.");
        }

        foreach (ReadinessReason reason in FindDriveReasons(quorum).Concat(FindSkews()).Concat(FindLayoutReasons()))
        {
            yield return reason;
        }

        // The message of a shortage may name a path, which anonymous users must not learn.
        foreach (string name in Resources.FindShortages().Where(found => found.IsExhausted).Select(found => found.Resource).Distinct())
        {
            yield return new ReadinessReason(
                "resource", false, $"The node has reached its limit of {name}. \"cairn admin verdict\" says what to do.");
        }
    }

    // While the code changes, it also matters which drives respond.
    private string DescribeLack(int needed) => cluster.Layout().CodeChange is null
        ? $"fewer than {needed} responding drives"
        : "too few responding drives for the old or the new erasure code";

    private static IEnumerable<ReadinessReason> FindDriveReasons(QuorumStatus quorum)
    {
        if (quorum.FullDrives > 0)
        {
            string refused = quorum.WithoutRoom > 0
                ? $" Writes to {quorum.WithoutRoom} of {quorum.Partitions} partitions are rejected."
                : "";

            // The tolerance leaves out the full drives that refuse deletes too.
            string remedy = quorum is { WriteTolerance: < 0, AbsentDrives: 0 }
                ? "Deletes fail too. Remove other files from their file systems, or enlarge them."
                : "Delete objects, or add drives.";
            yield return new ReadinessReason(
                "full",
                false,
                $"Full drives: {quorum.FullDrives} of {quorum.Drives}.{refused} {remedy}");
        }

        if (quorum.AbsentDrives > 0)
        {
            yield return new ReadinessReason(
                "drives",
                false,
                $"Drives not responding: {quorum.AbsentDrives} of {quorum.Drives}. \"cairn admin verdict\" names them, with the remedy.");
        }
    }

    // A layout that changes is no reason to stay away: a node serves by every step of it.
    private IEnumerable<ReadinessReason> FindLayoutReasons()
    {
        StoreLayout layout = cluster.Layout();
        if (layout.IsChanging)
        {
            yield return new ReadinessReason("layout", false, DescribeChange(layout));
        }

        if (!layout.HasNode(cluster.OwnNode))
        {
            yield return new ReadinessReason(
                "layout", false, "None of this node's drives is in the layout. The node serves requests through the other nodes.");
        }
    }

    private static string DescribeChange(StoreLayout layout)
    {
        if (layout.CodeChange is { } change)
        {
            return CodeChangeReports.Summarize(layout, change);
        }

        int left = layout.PositionsLeft;
        return layout.IsStopped ? $"A layout change is stopped: {left} partition shards have not been moved yet."
            : left > 0 ? $"The layout is changing: {left} partition shards have not been moved yet."
            : "The layout has changed: drives still have to delete the data that is no longer assigned to them.";
    }

    private IEnumerable<ReadinessReason> FindSkews() => cluster.Membership is { } membership
        ? ClockReasons.Find(membership.GetStatus().Members, cluster.ClusterAddresses.GetValueOrDefault(cluster.OwnNode))
        : [];

    private async Task<ReadinessReason?> TryReadAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Patience, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            ObjectResult<BucketPage> page = await store.ListBucketsAsync("", "", 1, linked.Token);

            // An operator must reach the node to give up a damaged range.
            return page.Error is ObjectError.None or ObjectError.RecordDamaged
                ? null
                : new ReadinessReason("readQuorum", true, $"A test read failed with {page.Error}.");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return new ReadinessReason("timeout", true, "The drives did not respond in time.");
        }
    }
}
