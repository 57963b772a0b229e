using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Marks;

/// <summary>A point in the history of a drive. Other drives remember it, so that an older copy of the drive is recognized.</summary>
/// <param name="Drive">The drive whose history this is.</param>
/// <param name="Run">A random number that identifies one opening of the drive.</param>
/// <param name="Opened">The count that the drive had when it was opened.</param>
/// <param name="Count">Rises after the drive is opened and after it has stored writes. It is durable before it is
/// reported.</param>
public readonly record struct DriveMark(DriveId Drive, ulong Run, long Opened, long Count)
{
    /// <summary>The encoded size in bytes.</summary>
    public const int Size = 40;

    /// <summary>Whether the drive passed the other mark on its way to this one.</summary>
    /// <remarks>The count alone does not decide this, because a restored drive may count past the history that it has lost.</remarks>
    public bool Follows(DriveMark other) => Run == other.Run ? Count > other.Count : Opened >= other.Count;

    public static DriveMark Read(ref ByteReader reader) =>
        new(new DriveId(reader.Uuid()), reader.BigEndian64(), (long)reader.BigEndian64(), (long)reader.BigEndian64());

    public static DriveMark[] ReadList(ref ByteReader reader)
    {
        DriveMark[] marks = new DriveMark[reader.Count(Size)];
        for (int i = 0; i < marks.Length; i++)
        {
            marks[i] = Read(ref reader);
        }

        return marks;
    }

    public static void WriteList(ref ByteWriter writer, IReadOnlyList<DriveMark> marks)
    {
        writer.Number(marks.Count);
        foreach (DriveMark mark in marks)
        {
            mark.Write(ref writer);
        }
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Uuid(Drive.Value);
        writer.BigEndian64(Run);
        writer.BigEndian64((ulong)Opened);
        writer.BigEndian64((ulong)Count);
    }
}
