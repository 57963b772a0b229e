using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Registers;

/// <summary>The origins of a list of notes, which follow that list in messages and in segments of the change log.</summary>
/// <remarks>Each entry is the index of a note and its origin. A list without migrated versions has no entries.</remarks>
public static class NoteOrigins
{
    public static void Write(ref ByteWriter writer, IReadOnlyList<ChangeNote> notes)
    {
        ArgumentNullException.ThrowIfNull(notes);
        for (int index = 0; index < notes.Count; index++)
        {
            if (notes[index].HasOrigin)
            {
                writer.Number(index);
                writer.Uuid(notes[index].Origin);
            }
        }
    }

    /// <summary>Reads to the end, and adds the origins to the notes.</summary>
    public static void Read(ref ByteReader reader, Span<ChangeNote> notes)
    {
        while (!reader.IsAtEnd)
        {
            int index = reader.Number32();
            if (index >= notes.Length)
            {
                reader.Fail("an origin belongs to no note");
                return;
            }

            notes[index] = notes[index] with { Origin = reader.Uuid() };
        }
    }
}
