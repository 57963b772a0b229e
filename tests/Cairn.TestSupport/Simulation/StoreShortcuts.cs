using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Multipart;
using Cairn.Objects.Passes;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation;

/// <summary>Shorter forms of the store's calls, for tests that need none of their options.</summary>
internal static class StoreShortcuts
{
    public static ValueTask<ObjectResult<ObjectDescription>> SetTagsAsync(
        this ObjectStore store,
        BucketRef bucket,
        string key,
        VersionId? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken cancellationToken) =>
        store.SetTagsAsync(bucket, key, version, tags, present: null, cancellationToken);

    public static ValueTask<ObjectResult<ObjectPart>> PutPartAsync(
        this ObjectStore store,
        BucketRef bucket,
        string key,
        string uploadId,
        int partNumber,
        IObjectBody body,
        CancellationToken cancellationToken) =>
        store.PutPartAsync(new PartRequest(bucket, key, uploadId, partNumber), body, cancellationToken);

    public static VersionPass GetPass(this ObjectStore store, string name) => store.Jobs.Passes.Single(pass => pass.Name == name);
}
