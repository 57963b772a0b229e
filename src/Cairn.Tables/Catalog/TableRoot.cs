using System.Globalization;

namespace Cairn.Tables.Catalog;

/// <summary>The one object of a table that changes. To replace it is to commit.</summary>
/// <param name="Format">1.</param>
/// <param name="Version">Counts commits; the name of the metadata file begins with it.</param>
/// <param name="Metadata">The key of the metadata file.</param>
/// <param name="Recent">The ends of the names of the last metadata files, the newest first, for committers that lost an answer.</param>
internal sealed record TableRoot(int Format, long Version, string Metadata, IReadOnlyList<string> Recent)
{
    public const string MetadataEnding = ".metadata.json";

    private const int CurrentFormat = 1;
    private const int RecentKept = 32;
    private const int MarkLength = 12;

    public static TableRoot After(TableRoot? previous, long version, string metadata) =>
        new(CurrentFormat, version, metadata, [MarkOf(metadata), .. previous?.Recent.Take(RecentKept - 1) ?? []]);

    public static TableRoot Decode(byte[] json, string key) =>
        JsonText.Decode<TableRoot>(json, $"The object {key}") is { Format: CurrentFormat } root
            ? root
            : throw new TableException(TableError.Damaged, $"A newer version of Cairn wrote {key}. Upgrade this node.");

    /// <summary>The version in the key of a metadata file; 0 for any other key, also for the files of other engines.</summary>
    public static long VersionOf(string key) => Path.GetFileName(key).Split('-', 2) is [{ Length: >= 8 } number, { Length: 50 } rest]
        && rest.EndsWith(MetadataEnding, StringComparison.Ordinal) && long.TryParse(number, CultureInfo.InvariantCulture, out long version)
            ? version
            : 0;

    /// <summary>Whether the other root is this one or came before it; null if that is too long ago to tell.</summary>
    public bool? Includes(TableRoot other) => other.Version > Version ? false
        : Version - other.Version < Recent.Count ? Recent[(int)(Version - other.Version)] == other.Recent[0]
        : null;

    private static string MarkOf(string metadata) => metadata[..^MetadataEnding.Length][^MarkLength..];
}
