using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Recoding;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Re-encodes the versions of some partitions that have more parity than their storage class.</summary>
/// <remarks>
/// Invariants: only drives of this node are listed, one for each partition. A version that such a drive lacks is
/// reported when it is healed.
/// Failure: a version that fails is added to the retries.
/// Concurrency: one call at a time.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class ExtraParityPass(StoreEngine engine, VersionRequirement requirement, Job job, ExtraParityRetries retries)
{
    private readonly Recoder _recoder = new(engine);

    /// <summary>Why the listing or a version has failed, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>The time that the pass has spent on listings.</summary>
    public TimeSpan ListingTime { get; private set; }

    /// <param name="partitions">Each has a drive of this node, and none of their positions is moving.</param>
    /// <param name="cancellationToken">Cancellation leaves the remaining versions as they are.</param>
    /// <returns>False if the listing was interrupted.</returns>
    public async ValueTask<bool> TryRunAsync(IReadOnlyList<Partition> partitions, CancellationToken cancellationToken)
    {
        PartitionScan scan = new(
            engine,
            partitions.ToDictionary(partition => partition.Index),
            (key, entry) => _recoder.HasExtraParity(key, entry.Body),
            slot => slot is { IsOutdated: true, IsRemoved: false })
        {
            Drives = [.. partitions.Select(FindFirstOwnDrive).Distinct()],
            OnlySpace = RegisterSpace.Objects,
            SkipsDamage = true,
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

            return true;
        }
        catch (HealInterruptedException interruption)
        {
            Problem = interruption.Message;
            return false;
        }
        finally
        {
            ListingTime += time.GetElapsedTime(listing);
        }
    }

    /// <summary>Makes another attempt for versions that have failed.</summary>
    /// <returns>The partitions that must be listed again.</returns>
    public async ValueTask<int[]> RetryAsync(RepairTicket[] versions, CancellationToken cancellationToken)
    {
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Routine);
        ConcurrentQueue<RepairTicket> finished = [];
        await engine.Pace.RunAsync(BackgroundKind.Routine, versions.Length, RetryOneAsync, cancellationToken);
        return retries.Remove([.. finished]);

        async ValueTask RetryOneAsync(int index)
        {
            if (await TryFinishAsync(versions[index], cancellationToken))
            {
                finished.Enqueue(versions[index]);
            }
        }
    }

    // A listing reads a drive's whole index, so the partitions agree on as few drives as they can.
    private static DriveHandle FindFirstOwnDrive(Partition partition) =>
        partition.Drives.Select(replica => replica.Members[0].Drive).Where(drive => drive.IsOwn).MinBy(drive => drive.Index)!;

    private async ValueTask ProcessAsync(ScannedRegister register, CancellationToken cancellationToken)
    {
        foreach (ScannedSlot slot in register.Slots)
        {
            RepairTicket version = new(register.Key, slot.Slot);
            if (!await TryFinishAsync(version, cancellationToken))
            {
                retries.Add(version);
            }
        }
    }

    // A version whose record cannot be processed is finished too, because the job lists it for the operator.
    private async ValueTask<bool> TryFinishAsync(RepairTicket version, CancellationToken cancellationToken)
    {
        // A drive that has failed since would miss the swap, and the version needs its extra parity again.
        Partition partition = engine.PartitionOf(version.Key);
        if (partition.Drives.Any(replica => replica.IsAside) || partition.WritableAtAll() != partition.All)
        {
            return false;
        }

        bool isFinished = true;
        await job.TryAsync(version.Key, RecodeAsync, cancellationToken);
        return isFinished;

        async ValueTask RecodeAsync()
        {
            RecodeOutcome outcome = await _recoder.RecodeAsync(version.Key, version.Slot, cancellationToken);
            if (outcome.Verdict == RecodeVerdict.Unavailable && !await HasLostExtraParityAsync(version, cancellationToken))
            {
                isFinished = false;
                Problem ??= $"{await engine.Jobs.DescribeAsync(version.Key)} {outcome.Reason ?? "could not be re-encoded"}";
            }
        }
    }

    // The loser of a race with another re-encoding would otherwise report a problem until its backoff ends.
    private async ValueTask<bool> HasLostExtraParityAsync(RepairTicket version, CancellationToken cancellationToken) =>
        await engine.Quorum.ReadAsync(version.Key, version.Slot, withInline: false, cancellationToken) is { IsOk: true } read
        && (read.Value.Slot is not { } value || !_recoder.HasExtraParity(version.Key, value.Body));
}
