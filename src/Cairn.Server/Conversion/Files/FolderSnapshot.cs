using Cairn.MinioDrives.Storage;
using Cairn.Primitives.Codecs;

namespace Cairn.Server.Conversion.Files;

/// <summary>Everything that a listing reads from one small folder of one drive.</summary>
/// <param name="Path">The path below the drive's root.</param>
/// <param name="Entries">All entries, or null if the folder does not exist.</param>
/// <param name="Metadata">The whole file xl.meta, or null if the folder has none.</param>
internal sealed record FolderSnapshot(string Path, FolderEntry[]? Entries, FileChunk? Metadata)
{
    public const string MetadataName = "xl.meta";

    /// <summary>An allowance for the objects that hold a path or a name.</summary>
    private const int OverheadBytes = 100;

    /// <summary>An estimate of the size in memory, which is also more than the size in a message.</summary>
    public int SizeBytes => Estimate(Path) + (Entries?.Sum(entry => Estimate(entry.Name)) ?? 0) + (Metadata?.Content.Length ?? 0);

    public static FolderSnapshot Read(ref ByteReader reader) =>
        new(reader.Text(), reader.Flag() ? ReadEntries(ref reader) : null, reader.Flag() ? FileChunk.Read(ref reader) : null);

    public static FolderEntry[] ReadEntries(ref ByteReader reader)
    {
        var entries = new FolderEntry[reader.Count()];
        for (int index = 0; index < entries.Length; index++)
        {
            entries[index] = new FolderEntry(reader.Text(), reader.Flag(), reader.Flag());
        }

        return entries;
    }

    public static void WriteEntries(ref ByteWriter writer, FolderEntry[] entries)
    {
        writer.Number(entries.Length);
        foreach (FolderEntry entry in entries)
        {
            writer.Text(entry.Name);
            writer.Flag(entry.IsFolder);
            writer.Flag(entry.IsLink);
        }
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Text(Path);
        writer.Flag(Entries is not null);
        if (Entries is not null)
        {
            WriteEntries(ref writer, Entries);
        }

        writer.Flag(Metadata is not null);
        Metadata?.Write(ref writer);
    }

    private static int Estimate(string text) => OverheadBytes + (3 * text.Length);
}
