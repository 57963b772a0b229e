using Cairn.Drives.Records;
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

    /// <summary>Adds the drive's status to its history.</summary>
    /// <remarks>A new index holds no stale data, whatever other drives remember about the previous index.</remarks>
    internal Testimony With(DriveStatus status) => this with
    {
        Runs = Runs is [.., { Count: 0 }] && status is { IsComplete: false, HasFinding: false } ? [] : Runs,
        IsAccepted = status.Cleanup == DriveCleanup.Merge,
        Trust = status.Stage switch
        {
            DriveStage.Unchecked => DriveTrust.Unchecked,
            DriveStage.Trusted => DriveTrust.Trusted,
            DriveStage.Refused => DriveTrust.Refused,
            _ => DriveTrust.Outdated,
        },
    };

    /// <summary>Whether the mark names this drive, but is not part of its history.</summary>
    public bool Lacks(DriveMark mark) =>
        mark.Drive == Drive && Runs is [.., var own] && mark.Run != own.Run
        && (mark.Count > own.Opened || Overlaps(mark));

    /// <summary>Whether the drive lacks the mark, and has been in service since its history left that path.</summary>
    public bool HasDiverged(DriveMark mark) => Lacks(mark) && (Runs[^1].Count > Runs[^1].Opened || Overlaps(mark));

    /// <summary>Whether this drive remembers a mark that the other one lacks.</summary>
    public bool Accuses(Testimony other) => Remembered.Any(other.Lacks);

    /// <summary>Whether the two drives have run in different copies of the store. An unused snapshot has not.</summary>
    public bool HasForkedFrom(Testimony other) =>
        (Accuses(other) && other.Accuses(this))
        || Remembered.Any(other.HasDiverged)
        || other.Remembered.Any(HasDiverged)
        || Remembered.Join(other.Remembered, mark => mark.Drive, mark => mark.Drive, Conflict).Contains(true);

    public static Testimony[] ReadList(ref ByteReader reader)
    {
        Testimony[] testimonies = new Testimony[reader.Count()];
        for (int i = 0; i < testimonies.Length; i++)
        {
            testimonies[i] = Read(ref reader);
        }

        return testimonies;
    }

    public static void WriteList(ref ByteWriter writer, IReadOnlyList<Testimony> testimonies)
    {
        writer.Number(testimonies.Count);
        foreach (Testimony testimony in testimonies)
        {
            testimony.Write(ref writer);
        }
    }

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
    private static bool Conflict(DriveMark left, DriveMark right) =>
        left.Run != right.Run && Math.Max(left.Opened, right.Opened) < Math.Min(left.Count, right.Count);

    private bool Overlaps(DriveMark mark) => Runs.Any(run => Conflict(run, mark));
}
