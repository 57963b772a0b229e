using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Marks;

/// <summary>A drive's account of its own history, and of the histories of the other drives.</summary>
/// <param name="Drive">The drive that testifies.</param>
/// <param name="Runs">
/// The last mark of each recent opening, ending with the current one. The list is empty if the history is unknown or
/// has not begun.
/// </param>
/// <param name="Remembered">The marks that the drive remembers of other drives.</param>
public sealed record Testimony(DriveId Drive, IReadOnlyList<DriveMark> Runs, IReadOnlyList<DriveMark> Remembered)
{
    public DriveTrust Trust { get; init; }

    /// <summary>An operator made the drive vote, and it may still lack values that it once acknowledged.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>Whether the mark names this drive, but is not part of its history.</summary>
    public bool Lacks(DriveMark mark) =>
        mark.Drive == Drive && Runs is [.., var own] && mark.Run != own.Run
        && (mark.Count > own.Opened || Overlaps(mark));

    /// <summary>Whether the drive lacks the mark, and has been in service since its history left that path.</summary>
    public bool HasDiverged(DriveMark mark) => Lacks(mark) && (Runs[^1].Count > Runs[^1].Opened || Overlaps(mark));

    public static Testimony Read(ref ByteReader reader) =>
        new(new DriveId(reader.Uuid()), DriveMark.ReadList(ref reader), DriveMark.ReadList(ref reader))
        {
            Trust = (DriveTrust)reader.Number64((ulong)DriveTrust.Refused),
            IsAccepted = reader.Flag(),
        };

    public void Write(ref ByteWriter writer)
    {
        writer.Uuid(Drive.Value);
        DriveMark.WriteList(ref writer, Runs);
        DriveMark.WriteList(ref writer, Remembered);
        writer.Number((int)Trust);
        writer.Flag(IsAccepted);
    }

    // Within one history, each count belongs to a single opening.
    private bool Overlaps(DriveMark mark) =>
        Runs.Any(run => run.Run != mark.Run && Math.Max(run.Opened, mark.Opened) < Math.Min(run.Count, mark.Count));
}
