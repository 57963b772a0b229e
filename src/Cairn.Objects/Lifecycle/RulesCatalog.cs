using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Lifecycle;

/// <summary>The rules by which a pass judges.</summary>
/// <remarks>
/// Invariants: rules count from the midnight on that follows them, so that whoever sets them can see before what they will delete.
/// Rules that a wrong clock has dated in the future apply without that wait.
/// Concurrency: any caller.
/// </remarks>
internal sealed class RulesCatalog(LifecycleParts parts, BucketSettingsCatalog settings, TimeProvider time)
{
    /// <summary>From memory as a rule. Rules that were taken away while a pass goes on do not count any more.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="midnight">That the pass is for.</param>
    /// <param name="cancellationToken">Nothing is changed.</param>
    /// <returns>Null: the bucket has no rules that count; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<DatedRules?>> FindAsync(
        BucketDescription bucket, DateTimeOffset midnight, CancellationToken cancellationToken)
    {
        ObjectResult<(BucketSettings Settings, DateTimeOffset Changed)> found = await settings.FindDatedAsync(bucket, cancellationToken);
        return found.IsOk
            && parts.Read(found.Value.Settings) is { AreOff: false } rules
            && (found.Value.Changed <= midnight || found.Value.Changed.IsAheadOf(time.GetUtcNow(), StoredTime.WideSkew))
                ? new DatedRules(rules, found.Value.Changed)
                : found.Error;
    }
}
