using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;

namespace Cairn.Objects.Lifecycle;

/// <summary>A version that goes.</summary>
/// <param name="Version">As it was judged: another value of it may have to stay.</param>
/// <param name="Subject">What the rules saw.</param>
/// <param name="Rule">The id of the rule by which it goes.</param>
internal readonly record struct LifecycleVerdict(RegisterValue Version, LifecycleSubject Subject, string Rule)
{
    /// <summary>It stops to be current, and stays where the bucket has versions.</summary>
    public bool IsExpiry => Subject is { NoncurrentSince: null, IsDeleteMarker: false };

    /// <summary>Whether no lock keeps the version.</summary>
    /// <param name="present">Its present value.</param>
    /// <param name="at">Locks that last longer hold. Neither after the pass's midnight nor in the future: clocks may be ahead.</param>
    public bool IsAllowed(RegisterValue present, DateTimeOffset at) =>
        IsExpiry || VersionRecordCodec.DecodeFields(present.Body.Span).AllowRemoval(at, bypassesGovernance: false);
}
