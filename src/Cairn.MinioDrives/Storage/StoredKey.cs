namespace Cairn.MinioDrives.Storage;

/// <summary>What the drives hold under one key.</summary>
internal sealed class StoredKey(string key)
{
    public string Key => key;

    public List<StoredVersion> Versions { get; private init; } = [];

    /// <summary>The reasons why versions may be missing.</summary>
    public List<string> Problems { get; private init; } = [];

    /// <summary>Descriptions of leftovers, which MinIO would not serve either.</summary>
    public List<string> Notes { get; private init; } = [];

    public bool IsEmpty => Versions.Count + Problems.Count + Notes.Count == 0;

    /// <summary>Combines what several sets hold, newest first. Of two versions with one id, the newer or the earlier set's wins.</summary>
    public static StoredKey Merge(string key, IReadOnlyList<StoredKey> copies) => new(key)
    {
        Versions =
        [
            .. copies.SelectMany(copy => copy.Versions)
                .OrderByDescending(version => version.Entry.ModifiedNs)
                .ThenBy(version => version.Entry.IsDeleteMarker)
                .DistinctBy(version => version.Entry.Id)
                .Where(version => !version.Entry.IsPurged),
        ],
        Problems = [.. copies.SelectMany(copy => copy.Problems)],
        Notes = [.. copies.SelectMany(copy => copy.Notes)],
    };
}
