using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Bays;

/// <summary>
/// Decides whether a drive's damaged index may be removed. It may not while another drive of the node lacks any data.
/// </summary>
/// <remarks>
/// Purpose: a drive that has returned is Online before it is healed. For a write that it missed, the damaged drive may
/// hold an indispensable shard.
/// Rules:
/// (1) All other drives are Online and undamaged, because each of two damaged drives may be the last to hold what the
/// other has lost.
/// (2) They have no value that has been pending since before (1) became true, because only a commit records in the
/// journals which drives lack a value.
/// (3) No journal has a line about any of them.
/// (4) The only drive of a node needs the store's word that other nodes hold all of its entries, and its journal
/// must name none of their drives.
/// Failure: a journal line is on every drive that holds the value, so the other journals have the lines that the
/// damaged drive cannot read. If some data can no longer be healed, the damaged index stays, and an operator decides
/// what to give up.
/// Not covered: data that drives of other nodes lack.
/// </remarks>
/// <param name="damaged">The drive with the damaged index.</param>
/// <param name="bays">Returns all bays of the node, once they are open.</param>
/// <param name="time">The node's clock.</param>
internal sealed class IndexRenewal(DriveId damaged, Func<IReadOnlyList<DriveBay>> bays, TimeProvider time)
{
    private long? _wellSince;

    public async ValueTask<bool> MayBeginAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<DriveBay> all = bays();
        DriveBay[] others = [.. all.Where(bay => bay.Id != damaged)];
        if (others.Length == 0)
        {
            return all is [var only] && await IsDispensableAsync(only, cancellationToken); // (4)
        }

        if (!others.All(IsWell))
        {
            _wellSince = null;
            return false; // (1)
        }

        // With only one other drive, no write is on the damaged drive alone. That other drive may also need the damaged
        // one to settle its pending values.
        TimeSpan well = time.GetElapsedTime(_wellSince ??= time.GetTimestamp());
        if (others.Length > 1 && others.Any(bay => bay.FindPending(well).Count != 0))
        {
            return false; // (2)
        }

        foreach (DriveBay bay in all)
        {
            foreach (DriveBay other in others)
            {
                if (await MayLackAsync(bay, other.Id, cancellationToken))
                {
                    return false; // (3)
                }
            }
        }

        return true;
    }

    private async ValueTask<bool> IsDispensableAsync(DriveBay only, CancellationToken cancellationToken)
    {
        foreach (DriveId other in only.Drive?.Marks.Testify().Remembered.Select(mark => mark.Drive) ?? [])
        {
            if (await MayLackAsync(only, other, cancellationToken))
            {
                return false;
            }
        }

        return only.IsDispensable?.Invoke() == true;
    }

    private static bool IsWell(DriveBay bay) =>
        bay is { State: DriveState.Online, IsIndexDamaged: false, Drive.IsPendingKnown: true };

    private async ValueTask<bool> MayLackAsync(DriveBay bay, DriveId other, CancellationToken cancellationToken)
    {
        // Ignore the damaged drive's journal if it accepts no writes, because its lines could never be cleared.
        if (bay.Id == damaged && bay.State is not (DriveState.Online or DriveState.Recovering))
        {
            return false;
        }

        DriveResult<IReadOnlyList<MissedWrite>> lines = await bay.ListMissedAsync(other, null, 1, cancellationToken);
        return lines.IsOk ? lines.Value.Count != 0 : bay.Id != damaged;
    }
}
