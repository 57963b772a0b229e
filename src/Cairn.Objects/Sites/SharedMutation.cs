using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;

namespace Cairn.Objects.Sites;

/// <summary>A change of an object in a bucket that other sites get.</summary>
/// <param name="Site">The id of this site.</param>
/// <param name="Bucket">Holds the object.</param>
/// <param name="Name">The version that the decision is told of, beside the current one.</param>
/// <param name="Decide">As for RegisterQuorum.MutateAsync.</param>
/// <param name="IsConditional">A client has said what the current version must be.</param>
internal sealed record SharedMutation(
    ulong Site,
    BucketDescription Bucket,
    SlotName Name,
    Func<ResolvedRegister, CancellationToken, ValueTask<MutationDecision>> Decide,
    bool IsConditional);
