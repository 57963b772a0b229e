using Cairn.Drives;
using Cairn.Drives.Os;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine;

/// <summary>Tells jobs when to wait for a quorum instead of failing, which is normal while a cluster starts.</summary>
/// <remarks>
/// Purpose: every step of every job calls this class, so it recounts the partitions only after the layout or a drive
/// has changed. Full drives are no reason to wait, because waiting does not free any space.
/// Concurrency: any caller.
/// </remarks>
internal sealed class QuorumWait(StoreEngine engine)
{
    private volatile Count? _last;

    /// <summary>
    /// Whether a missing quorum can be the cause of this exception. A damaged record or a failing file has another
    /// cause.
    /// </summary>
    public static bool CanCause(Exception failure) =>
        failure is IOException and not (RecordFormatException or DriveIoException);

    /// <summary>Returns the text for the status of a waiting job, or null if all partitions have their quorums.</summary>
    public string? FindOutage()
    {
        StorePlacement placement = engine.Placement;
        if (_last is { } last && last.IsValidFor(placement))
        {
            return last.Outage;
        }

        (DriveState, bool)[] drives = [.. placement.Drives.Select(StateOf)];
        bool areAllOnline = placement.Layout.Drives.Zip(drives)
            .All(drive => drive.First.Duty == LayoutDuty.Left || drive.Second == (DriveState.Online, true));
        string? outage = areAllOnline ? null : Describe(QuorumCount.Of(engine, withoutOwn: false));
        _last = new Count(placement, drives, outage);
        return outage;
    }

    private static string? Describe(QuorumStatus status)
    {
        if (!status.CanRead)
        {
            return "waiting for a read quorum";
        }

        return status.Unwritable > status.WithoutRoom ? "waiting for a write quorum" : null;
    }

    private static (DriveState State, bool IsResponding) StateOf(DriveHandle drive) =>
        (drive.State, drive.Timing is { IsDoubted: false, IsSilent: false });

    private sealed record Count(StorePlacement Placement, (DriveState, bool)[] Drives, string? Outage)
    {
        public bool IsValidFor(StorePlacement placement)
        {
            bool isValid = ReferenceEquals(placement, Placement);
            for (int index = 0; isValid && index < Drives.Length; index++)
            {
                isValid = StateOf(placement.Drives[index]) == Drives[index];
            }

            return isValid;
        }
    }
}
