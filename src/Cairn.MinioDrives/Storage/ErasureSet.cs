using Cairn.MinioDrives.Formats;
using Cairn.Primitives.Files;

namespace Cairn.MinioDrives.Storage;

/// <summary>Decides which versions exist, from the xl.meta files of an erasure set. A single drive is a set of one.</summary>
/// <remarks>
/// Invariants: an object exists if as many drives agree on it as it has data shards. A delete marker or an empty object needs half of
/// the set. Any other entry is a leftover if most drives are known to lack it, and is reported as a possible loss otherwise.
/// </remarks>
internal sealed class ErasureSet(IReadOnlyList<Drive> drives, int size) : DriveSet(drives, size)
{
    /// <summary>Replaces the slash at the end of a key.</summary>
    private const string FolderSuffix = "__XLDIR__";

    public override StoredKey Read(string bucket, string key)
    {
        StoredKey result = new(key);
        List<VersionCopy> copies = [];
        List<Drive> readable = [];
        string failure = "";
        foreach (Drive drive in Drives)
        {
            string folder = Path.Join(drive.Root, bucket, key.EndsWith('/') ? key[..^1] + FolderSuffix : key);
            try
            {
                copies.AddRange(ReadCopies(drive, folder));
                readable.Add(drive);
            }
            catch (Exception error) when (Decoding.IsReadFailure(error))
            {
                failure = $" {folder}: {error.Message}";
            }
        }

        int unknown = Size - readable.Count(drive => !drive.IsHealing);
        if (failure != "" && (copies.Count == 0 || !CanList(readable)))
        {
            (unknown >= Half ? result.Problems : result.Notes).Add($"Too few drives have readable metadata for this key.{failure}");
        }

        foreach (IGrouping<string, VersionCopy> version in copies.GroupBy(copy => copy.Entry.Id))
        {
            Decide(result, version, unknown, failure);
        }

        return result;
    }

    protected override Step[] Plan(FolderEntry entry) => entry switch
    {
        { IsFolder: true } when entry.Name.EndsWith(FolderSuffix, StringComparison.Ordinal) =>
            [new(entry.Name[..^FolderSuffix.Length] + "/", StepKind.Key), new(entry.Name + "/", StepKind.Folder)],
        { IsFolder: true } => [new(entry.Name, StepKind.Key), new(entry.Name + "/", StepKind.Folder)],
        { Name: XlMeta.FileName or XlMeta.LegacyFileName or "xl.meta.bkp" } => [],

        // Only files are skipped. A folder with such a name can be an object, or hold some.
        _ when Housekeeping.IsName(entry.Name) => [],
        _ when entry.Name.StartsWith("part.", StringComparison.Ordinal) && entry.Name.Any(char.IsAsciiDigit) => [new("", StepKind.Shards)],
        _ => [new(entry.Name, StepKind.ForeignFile)],
    };

    private List<VersionCopy> ReadCopies(Drive drive, string folder)
    {
        if (drive.Files.Find(Path.Join(folder, XlMeta.FileName)) is { } file)
        {
            return XlMeta.Parse(file.Content).ConvertAll(entry => entry.IsDeleteMarker || entry.Scheme.TotalShards == Size
                ? new VersionCopy(entry, folder, file.Modified, drive.Position, drive.Files)
                : throw new InvalidDataException("The file xl.meta belongs to a set with a different number of drives."));
        }

        return drive.Files.IsFile(Path.Join(folder, XlMeta.LegacyFileName)) ? throw new InvalidDataException(XlMeta.LegacyReason) : [];
    }

    /// <summary>Finds the newest write of one version id that enough drives have. Every overwrite reuses the id "null".</summary>
    private void Decide(StoredKey result, IEnumerable<VersionCopy> copies, int unknown, string failure)
    {
        List<VersionCopy[]> writes = Group(copies, entry => (entry.ModifiedNs, entry.DataFolder));
        if (!writes.Exists(IsReadable))
        {
            // MinIO also serves an object whose copies have different times or data folders, if their ETags agree.
            writes = Group(copies.DistinctBy(copy => copy.Position), IdentifyContent);
        }

        bool hasQuorum = writes.Exists(IsReadable);
        foreach (VersionCopy[] write in writes)
        {
            VersionEntry entry = write[0].Entry;
            int required = CountRequired(entry);
            if (write.Length >= required)
            {
                Accept(result, write);
                return;
            }

            // If no write can be read, drives that hold another write of this version do not show that it was deleted.
            int holders = hasQuorum ? write.Length : copies.Count();
            string count = $"Version {entry.Id} is on only {write.Length} of {Size} drives";
            if (holders + unknown >= Half && !entry.IsPurged)
            {
                result.Problems.Add($"{count}, but needs {required}. It is lost, or was deleted.{failure} Add any missing drives.");
            }
            else
            {
                result.Notes.Add($"{count}. It is a leftover of a deletion or a failed write.");
            }
        }
    }

    private int CountRequired(VersionEntry entry) => entry.HasShards ? entry.Scheme.DataShards : Half;

    private bool IsReadable(VersionCopy[] write) => write.Length >= CountRequired(write[0].Entry);

    /// <summary>Each encrypted write has its own IV, and its shards cannot be combined with those of another.</summary>
    private static string IdentifyContent(VersionEntry entry) => entry.StoredETag == ""
        ? $"{entry.ModifiedNs}"
        : $"{entry.StoredETag} {entry.GetInternal("compression")} {entry.GetInternal("server-side-encryption-iv")}";

    /// <summary>Groups the copies that have the same identity and whose shards fit together, newest first.</summary>
    private static List<VersionCopy[]> Group<T>(IEnumerable<VersionCopy> copies, Func<VersionEntry, T> identify) =>
    [
        .. from copy in copies
           let entry = copy.Entry
           let layout = (entry.Scheme, string.Join(',', entry.Distribution), string.Concat(entry.Parts))
           orderby entry.ModifiedNs descending
           group copy by (identify(entry), entry.IsDeleteMarker, entry.HasShards ? layout : default) into write
           select write.ToArray(),
    ];

    /// <summary>Takes the metadata that most drives have, because tags and locks change without a new modification time.</summary>
    private static void Accept(StoredKey result, VersionCopy[] write)
    {
        VersionEntry[][] variants =
            [.. write.Select(copy => copy.Entry).GroupBy(Summarize, (_, same) => same.ToArray()).OrderByDescending(same => same.Length)];
        if (variants is [var first, var second, ..] && first.Length == second.Length)
        {
            result.Problems.Add(
                $"The drives disagree about the tags, locks or other metadata of version {first[0].Id}, and there is no majority. "
                + "The version may have been copied with outdated metadata. Add any missing drives, or omit the outdated ones.");
        }

        result.Versions.Add(new StoredVersion(variants[0][0], part => ShardReader.ReadBlocks(write, part)));
    }

    private static (string, bool, string) Summarize(VersionEntry entry) => (
        string.Join('\n', entry.Headers.Where(header => header.Key != "x-amz-replication-status")),
        entry.IsPurged,
        entry.GetInternal("transition-status"));
}
