using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Objects.Documents;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;
using Cairn.Primitives.Memory;
using Microsoft.Extensions.Logging;

namespace Cairn.Federation;

/// <summary>What all parts of a running site need.</summary>
/// <remarks>Failure: its methods throw IOException where too few drives answer.</remarks>
internal sealed class SiteContext(SiteParts parts, SiteIdentity identity)
{
    public ulong Id => identity.Id;

    public SiteOptions Options => parts.Options;

    public ObjectStore Store => parts.Store;

    public ReplicaCatalog Replicas => parts.Store.Replicas;

    public ISharedIdentities? Identities => parts.Identities;

    public TimeProvider Time => parts.Environment.Time;

    public MemoryBudget Memory => parts.Environment.Memory;

    public ILogger Logger => parts.Logger;

    /// <summary>It is this node's turn to do what one node does for the site. Two may say so for a while.</summary>
    public bool IsWorker => parts.Store.Changes.IsWorker;

    public bool IsSeeded => identity.IsSeeded;

    public IReadOnlyList<string> LocalBuckets => identity.LocalBuckets;

    public bool Shares(string bucket) => identity.Shares(bucket);

    /// <summary>A number that nobody has drawn before.</summary>
    public ulong Draw() => parts.Environment.Entropy.NextUInt64();

    /// <summary>A document, from memory where it is there; null: there is none.</summary>
    public async ValueTask<T?> FindAsync<T>(string name, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class => Decode((await Store.Documents.FindAsync(name, cancellationToken)).OrNone().Demand(), type);

    /// <summary>Changes a document in one step. The change is pure, and returns null to leave the document as it is.</summary>
    /// <returns>The document afterwards.</returns>
    public async ValueTask<T?> UpdateAsync<T>(string name, JsonTypeInfo<T> type, Func<T?, T?> change, CancellationToken cancellationToken)
        where T : class
    {
        DocumentResult changed = await Store.Documents.UpdateAsync(
            name,
            document => change(Decode(document, type)) is { } after ? JsonSerializer.SerializeToUtf8Bytes(after, type) : null,
            cancellationToken);
        return Decode(changed.OrNone().Demand(), type);
    }

    public static T? Decode<T>(Document? document, JsonTypeInfo<T> type)
        where T : class => document?.Decode(content => JsonSerializer.Deserialize(content.Span, type)!);
}
