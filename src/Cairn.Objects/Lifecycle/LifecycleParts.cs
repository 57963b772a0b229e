using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Lifecycle;

/// <summary>What the lifecycle of objects needs to know.</summary>
/// <param name="Read">Reads the rules from a bucket's settings; null: it has none. Throws where they cannot be read.</param>
public sealed record LifecycleParts(Func<BucketSettings, LifecycleRules?> Read)
{
    public LifecycleDay Day { get; init; } = LifecycleDay.Real;

    /// <summary>Returns whether a version may still be owed to a target, in which case it does not expire. Null means never.</summary>
    public Func<BucketDescription, ObjectDescription, CancellationToken, ValueTask<ObjectResult<bool>>>? IsOwedAsync { get; init; }

    /// <summary>Whether the rules run every night. If not, the host runs them through JobControl.ApplyLifecycleAsync.</summary>
    public bool IsScheduled { get; init; } = true;
}
