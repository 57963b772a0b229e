using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Recoding;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Re-encodes the versions of some partitions that have more parity than their storage class.</summary>
/// <remarks>
/// Invariants: only drives of this node are listed, one for each partition. A version that such a drive lacks is
/// reported when it is healed.
/// Concurrency: an instance runs once.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class ExtraParityPass(StoreEngine engine, VersionRequirement requirement, Job job)
{
    private readonly Recoder _recoder = new(engine);
    private readonly ConcurrentDictionary<int, bool> _unfinished = new();

    /// <summary>Why a partition is unfinished, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>The time that the pass has spent on listings.</summary>
    public TimeSpan ListingTime { get; private set; }

    /// <param name="partitions">Each has a drive of this node, and none of their positions is moving.</param>
    /// <param name="cancellationToken">Cancellation leaves the remaining versions as they are.</param>
    /// <returns>The numbers of the partitions that need another pass.</returns>
    public async ValueTask<IEnumerable<int>> RunAsync(IReadOnlyList<Partition> partitions, CancellationToken cancellationToken)
    {
        PartitionScan scan = new(
            engine,
            partitions.ToDictionary(partition => partition.Index),
            (key, entry) => _recoder.HasExtraParity(key, entry.Body),
            slot => slot is { IsOutdated: true, IsRemoved: false })
        {
            Drives = [.. partitions.Select(FindFirstOwnDrive).Distinct()],
            OnlySpace = RegisterSpace.Objects,
        };
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Routine);
        TimeProvider time = engine.Environment.Time;
        long listing = time.GetTimestamp();
        try
        {
            await foreach (List<ScannedRegister> page in scan.ReadAsync(cancellationToken))
            {
                ListingTime += time.GetElapsedTime(listing);
                listing = time.GetTimestamp();

                // Releases before 0.3.0 cannot read the record of a re-encoded version.
                if (await requirement.EnsureAsync(ProtocolRange.WithCodeChanges, cancellationToken) is { } obstacle)
                {
                    throw new HealInterruptedException(obstacle);
                }

                await engine.Pace.RunAsync(
                    BackgroundKind.Routine, page.Count, index => ProcessAsync(page[index], cancellationToken), cancellationToken);
                listing = time.GetTimestamp();
            }

            return _unfinished.Keys;
        }
        catch (HealInterruptedException interruption)
        {
            Problem = interruption.Message;
            return partitions.Select(partition => partition.Index);
        }
        finally
        {
            ListingTime += time.GetElapsedTime(listing);
        }
    }

    // A listing reads a drive's whole index, so the partitions agree on as few drives as they can.
    private static DriveHandle FindFirstOwnDrive(Partition partition) =>
        partition.Drives.Select(replica => replica.Members[0].Drive).Where(drive => drive.IsOwn).MinBy(drive => drive.Index)!;

    private async ValueTask ProcessAsync(ScannedRegister register, CancellationToken cancellationToken)
    {
        foreach (ScannedSlot slot in register.Slots)
        {
            await job.TryAsync(register.Key, () => RecodeAsync(register.Key, slot, cancellationToken), cancellationToken);
        }
    }

    private async ValueTask RecodeAsync(RegisterKey key, ScannedSlot slot, CancellationToken cancellationToken)
    {
        // A drive that has failed since would miss the swap, and the version needs its extra parity again.
        Partition partition = engine.PartitionOf(key);
        if (partition.Drives.Any(replica => replica.IsAside) || partition.WritableAtAll() != partition.All)
        {
            _unfinished[StoreLayout.PartitionOf(key)] = true;
            return;
        }

        RecodeOutcome outcome = await _recoder.RecodeAsync(key, slot.Slot, cancellationToken);
        if (outcome.Verdict == RecodeVerdict.Unavailable)
        {
            _unfinished[StoreLayout.PartitionOf(key)] = true;
            Problem ??= $"{await engine.Jobs.DescribeAsync(key)} {outcome.Reason ?? "could not be re-encoded"}";
        }
    }
}
