using System.Text.Json;
using Cairn.Objects.Buckets;

namespace Cairn.Objects.Sites;

/// <summary>The document that makes a store a site. While it exists, all nodes keep what other sites need to know.</summary>
/// <param name="Id">Drawn once. A store that is made anew is another site, whatever its name.</param>
/// <param name="LocalBuckets">Buckets that are never shared.</param>
public sealed record SiteIdentity(ulong Id, IReadOnlyList<string> LocalBuckets)
{
    internal const string Document = "site";

    /// <summary>Rises before removals are forgotten. A state that was read at another site before that must be read again.</summary>
    public long Drops { get; init; }

    /// <summary>No null version knows of a write of another site yet. So a new one need not read what it replaces.</summary>
    public bool HasOnlyOwnWrites { get; init; }

    /// <summary>The store was restored from a backup before it became a site, so it may hold what other sites have deleted.</summary>
    public bool IsSeeded { get; init; }

    public bool Shares(string bucket) => bucket != BucketCatalog.SitesBucket && !LocalBuckets.Contains(bucket);

    internal static SiteIdentity Decode(ReadOnlyMemory<byte> content) =>
        JsonSerializer.Deserialize(content.Span, ReplicaJson.Default.SiteIdentity)
        ?? throw new InvalidDataException("The stored identity of this site is empty.");

    internal byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ReplicaJson.Default.SiteIdentity);
}
