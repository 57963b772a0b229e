namespace Cairn.Drives.Marks;

/// <summary>The rows about marks that a drive reads when it is opened.</summary>
/// <param name="Marks">The drive's own mark, and those that it remembers.</param>
/// <param name="Runs">The last marks of the openings before the one that wrote the drive's own mark.</param>
/// <param name="Proof">The mark that took the drive out of service, if any.</param>
/// <param name="Suspicion">Null if there is no such finding, or if it cannot be lifted.</param>
/// <param name="IsAccepted">Whether an operator accepted the drive, and it has not been merged yet.</param>
internal sealed record StoredMarks(
    List<DriveMark> Marks, DriveMark[] Runs, DriveMark? Proof, Suspicion? Suspicion, bool IsAccepted);
