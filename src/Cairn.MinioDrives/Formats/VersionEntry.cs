using System.Text;
using System.Text.Unicode;

namespace Cairn.MinioDrives.Formats;

/// <summary>What one drive records about one version of a key.</summary>
internal sealed class VersionEntry
{
    private const string MinioPrefix = "x-minio-internal-";
    private const string RustFsPrefix = "x-rustfs-internal-";

    /// <summary>The version id as S3 shows it: a UUID, or "null".</summary>
    public string Id { get; init; } = "null";

    /// <summary>The time of modification, in nanoseconds since 1970.</summary>
    public long ModifiedNs { get; init; }

    public bool IsDeleteMarker { get; init; }

    public Guid DataFolder { get; init; }

    public ErasureScheme Scheme { get; init; }

    /// <summary>For each position in the set, the shard that belongs there, counted from 0.</summary>
    public IReadOnlyList<int> Distribution { get; init; } = [];

    /// <summary>The shard that this drive claims to hold. It is wrong after an object was copied onto itself.</summary>
    public int ClaimedShard { get; init; }

    /// <summary>The offset of the shard in xl.meta, if it is stored there.</summary>
    public int? InlineOffset { get; set; }

    public IReadOnlyList<StoredPart> Parts { get; init; } = [];

    /// <summary>The metadata of S3, with names in lower case.</summary>
    public SortedList<string, string> Headers { get; } = new(StringComparer.Ordinal);

    /// <summary>MinIO's own metadata, with names in lower case and without their common prefix.</summary>
    public SortedList<string, byte[]> Internal { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the version was deleted, and only waits for MinIO to clean a tier or to replicate the deletion.</summary>
    public bool IsPurged => Internal.ContainsKey("free-version") || GetInternal("purgestatus") != "";

    /// <summary>The ETag as it is stored. Releases before May 2017 called it md5Sum.</summary>
    public string StoredETag => Headers.GetValueOrDefault("md5sum") ?? GetHeader("etag");

    public bool HasShards => Parts.Any(part => part.StoredSize > 0);

    public string GetHeader(string name) => Headers.GetValueOrDefault(name, "");

    public string GetInternal(string name) => Encoding.UTF8.GetString(Internal.GetValueOrDefault(name, []));

    public void AddMetadata(string name, ReadOnlySpan<byte> value, bool isInternal)
    {
        // An entry can have a header in two spellings. MinIO then reads and updates the one in lower case.
        bool isPreferred = !name.Any(char.IsAsciiLetterUpper);
        name = name.ToLowerInvariant();
        if (name.StartsWith(RustFsPrefix, StringComparison.Ordinal))
        {
            Internal[name[RustFsPrefix.Length..]] = value.ToArray();
        }
        else if (name.StartsWith(MinioPrefix, StringComparison.Ordinal))
        {
            Internal.TryAdd(name[MinioPrefix.Length..], value.ToArray());
        }
        else if (isInternal)
        {
            Internal.TryAdd(name, value.ToArray());
        }
        else if (isPreferred || !Headers.ContainsKey(name))
        {
            // MinIO stores the bytes of a header as it received them, and some clients send Latin-1.
            Headers[name] = (Utf8.IsValid(value) ? Encoding.UTF8 : Encoding.Latin1).GetString(value);
        }
    }
}
