using System.Security.Cryptography;
using System.Text;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>Three digests that the target stores with each copy, in the same write. They are the only state of a migration.</summary>
/// <remarks>See: docs/formats/migration-mark.md.</remarks>
/// <param name="Owner">Covers the source bucket and the copy's key, ID and date. It does not fit a copy that a client creates.</param>
/// <param name="Content">Covers the original's date, size and ETag, which the target cannot always show exactly.</param>
/// <param name="Properties">Covers the metadata, tags and locks that the migration wrote. It reveals a client's changes.</param>
internal sealed record CopyMark(string Owner, string Content, string Properties)
{
    public const string Header = "x-cairn-migration";

    public static CopyMark? Parse(string? text) =>
        text?.Split('.') is [var owner, var content, var properties] ? new CopyMark(owner, content, properties) : null;

    public static string ComputeOwner(SourceBucket bucket, string key, string id, DateTimeOffset modified) =>
        ComputeDigest([bucket.Name, $"{bucket.Created.ToUnixTimeSeconds()}", key, id, $"{modified.ToUnixTimeSeconds()}"]);

    public static string ComputeContent(SourceVersion original) =>
        ComputeDigest([$"{original.Modified.ToUnixTimeMilliseconds()}", $"{original.Size}", original.ETag]);

    public static string ComputeDigest(IEnumerable<string> fields) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', fields))), 0, 8);

    public override string ToString() => $"{Owner}.{Content}.{Properties}";
}
