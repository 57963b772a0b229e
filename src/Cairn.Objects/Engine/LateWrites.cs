using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine;

/// <summary>Remembers the values that were written with an outdated erasure code, until they are re-encoded.</summary>
/// <remarks>
/// Purpose: the scan of a code change may already have passed the key of such a value, and the repair queue is lost in
/// a crash. The value's commit therefore adds a line to the journals, under an ID that no drive has.
/// See: docs/design/code-change.md.
/// </remarks>
internal sealed class LateWrites(StoreEngine engine)
{
    private const int PageSize = 256;

    /// <summary>Takes the place of a drive's ID in the journals.</summary>
    public static DriveId Mark { get; } = new(Guid.AllBitsSet);

    /// <summary>Queues a slot for re-encoding.</summary>
    public void Queue(RegisterKey key, VersionId slot) =>
        engine.Repairs.Add(new RepairTicket(key, slot) { NeedsRecoding = true });

    /// <summary>Queues the slots that the journals name. Each line is on a write quorum, so a drive may be absent.</summary>
    /// <returns>False if a drive that is online could not be read.</returns>
    public async ValueTask<bool> TryRecallAsync(CancellationToken cancellationToken)
    {
        bool isWhole = true;
        foreach (DriveHandle drive in engine.Layout.Progress.CodeEpoch == 0 ? [] : engine.Drives)
        {
            isWhole &= drive.State != DriveState.Online || await TryRecallAsync(drive, cancellationToken);
        }

        return isWhole;
    }

    /// <summary>Removes the lines of a slot that had the right code at this ballot. A line that stays is harmless.</summary>
    public async ValueTask ForgetAsync(RegisterKey key, VersionId slot, Ballot ballot)
    {
        foreach (DriveReplica member in engine.PartitionOf(key).Drives.SelectMany(replica => replica.Members))
        {
            _ = await member.Drive.ClearMissedAsync([new MissedWrite(Mark, key, slot, ballot)]);
        }
    }

    private async ValueTask<bool> TryRecallAsync(DriveHandle drive, CancellationToken cancellationToken)
    {
        RegisterKey? after = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            DriveResult<IReadOnlyList<MissedWrite>> page = await drive.ListMissedAsync(Mark, after, PageSize);
            if (!page.IsOk || page.Value.Count == 0)
            {
                return page.IsOk;
            }

            foreach (MissedWrite line in page.Value)
            {
                Queue(line.Key, line.Slot);
            }

            after = page.Value[^1].Key;
        }
    }
}
