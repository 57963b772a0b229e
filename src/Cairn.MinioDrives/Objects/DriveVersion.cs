using System.Diagnostics.CodeAnalysis;
using System.Net;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Storage;

namespace Cairn.MinioDrives.Objects;

/// <summary>Shows a stored version as MinIO shows it to S3 clients.</summary>
/// <remarks>Failure: a version that cannot be read is still listed, and each method then throws the reason.</remarks>
internal sealed class DriveVersion : SourceVersion
{
    private readonly VersionEntry _entry;
    private readonly ObjectContent? _content;
    private readonly string? _failure;

    [SetsRequiredMembers]
    public DriveVersion(string bucket, string key, StoredVersion version, KmsKey? masterKey)
    {
        _entry = version.Entry;
        Id = _entry.Id;
        Modified = DateTimeOffset.UnixEpoch.AddTicks(_entry.ModifiedNs / TimeSpan.NanosecondsPerTick);
        IsDeleteMarker = _entry.IsDeleteMarker;
        try
        {
            _content = Decoding.Run("The metadata", () => new ObjectContent(version, ObjectKey.Unseal(_entry, bucket, key, masterKey)));
            Size = _content.Size;
            ETag = _content.ETag;
        }
        catch (InvalidDataException error)
        {
            _failure = error.Message;
        }
    }

    private ObjectContent Content => _content ?? throw new InvalidDataException(_failure);

    /// <summary>Names the metadata that MinIO returns to clients, but that S3 has no place for.</summary>
    public static IEnumerable<string> ListOmissions(StoredVersion version) =>
        from name in version.Entry.Headers.Keys
        where name.StartsWith("x-minio-meta-", StringComparison.Ordinal)
        select $"The header {name} of version {version.Entry.Id} is not copied, because it is not S3 metadata.";

    public override Task<VersionDetails> DescribeAsync(CancellationToken cancellationToken)
    {
        // MinIO removes a retention by storing empty values.
        Dictionary<string, string> headers = _entry.Headers
            .Where(header => header.Value != "" || header.Key.StartsWith("x-amz-meta-", StringComparison.Ordinal))
            .ToDictionary();

        // MinIO hides these, because they reveal something about content that the client encrypted.
        headers.Remove("x-amz-meta-x-amz-unencrypted-content-length");
        headers.Remove("x-amz-meta-x-amz-unencrypted-content-md5");
        if (Content.Key is { } key)
        {
            headers["x-amz-server-side-encryption"] = key.Algorithm;
        }

        byte[] stored = _entry.Internal.GetValueOrDefault("crc", []);
        StoredChecksum.AddHeader(Content.Key?.UnsealChecksum(stored) ?? stored, headers);

        Dictionary<string, string> tags = [];
        foreach (string tag in _entry.GetHeader("x-amz-tagging").Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] pair = tag.Split('=', 2);
            tags[WebUtility.UrlDecode(pair[0])] = pair is [_, var value] ? WebUtility.UrlDecode(value) : "";
        }

        return Task.FromResult(new VersionDetails(headers, tags));
    }

    public override Task<IReadOnlyList<SourcePart>> ListPartsAsync(CancellationToken cancellationToken) => Task.FromResult(
        ETag.EndsWith($"-{Content.Parts.Count}", StringComparison.Ordinal) && ETag != PlainFileSet.UnknownETag ? Content.Parts : []);

    public override Task<Stream> OpenAsync(CancellationToken cancellationToken) => Task.FromResult(Content.Open());
}
