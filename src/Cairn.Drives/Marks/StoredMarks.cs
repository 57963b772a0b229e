using Cairn.Primitives.Ids;

namespace Cairn.Drives.Marks;

/// <summary>The rows about marks that a drive reads when it is opened.</summary>
/// <param name="Marks">The drive's own mark, and those that it remembers.</param>
/// <param name="Runs">The last marks of the openings before the one that wrote the drive's own mark.</param>
/// <param name="Proof">The mark that took the drive out of service, if any.</param>
/// <param name="IsAccepted">Whether an operator accepted the drive, and it has not been merged yet.</param>
internal sealed record StoredMarks(List<DriveMark> Marks, DriveMark[] Runs, DriveMark? Proof, bool IsAccepted)
{
    // A clone is recognized by its own history for this many restarts. Each run adds 40 bytes to a testimony.
    private const int MaxRuns = 32;

    /// <summary>Returns the last marks of the recent openings, given the drive's own mark.</summary>
    /// <remarks>An older release begins a new history without clearing the runs of the old one.</remarks>
    public DriveMark[] ListRuns(DriveMark last) =>
        [.. Runs.Append(last).Where(run => run.Count > last.Opened - DriveMarks.HistoryGap).TakeLast(MaxRuns)];

    /// <summary>Returns the history of a drive that is not in service.</summary>
    public Testimony Testify(DriveId drive)
    {
        DriveMark last = Marks.Find(mark => mark.Drive == drive);
        DriveMark[] runs = [.. ListRuns(last), new DriveMark(drive, Run: 0, last.Count, last.Count)];
        return new Testimony(drive, runs, Marks.FindAll(mark => mark.Drive != drive)) { IsAccepted = IsAccepted };
    }
}
