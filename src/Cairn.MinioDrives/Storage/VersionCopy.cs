using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Storage;

/// <summary>One drive's copy of a version.</summary>
/// <param name="Entry">The version's entry in the drive's xl.meta.</param>
/// <param name="Folder">The folder of that file.</param>
/// <param name="Modified">The modification time of that file, which shows whether the offset of an inline shard is still valid.</param>
/// <param name="Position">The drive's position in its set.</param>
/// <param name="Files">The access to the drive's files.</param>
internal sealed record VersionCopy(VersionEntry Entry, string Folder, DateTime Modified, int Position, DriveFiles Files)
{
    public int ShardIndex => Entry.Distribution[Position];

    /// <summary>Opens the file with this drive's shards of a part, and returns the offset at which they start.</summary>
    public (DriveFile File, long Start) OpenShards(StoredPart part)
    {
        string path = Path.Join(Folder, Entry.DataFolder.ToString(), $"part.{part.Number}");

        // Old releases did not mark inline data, and could leave outdated inline data beside a part file.
        return Entry.InlineOffset is { } offset
            && (Entry.Id == "null" || Entry.Internal.ContainsKey("inline-data") || !Files.IsFile(path))
                ? (Files.Open(Path.Join(Folder, XlMeta.FileName), Modified), offset)
                : (Files.Open(path), 0);
    }
}
