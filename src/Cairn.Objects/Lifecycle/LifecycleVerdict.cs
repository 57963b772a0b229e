using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;

namespace Cairn.Objects.Lifecycle;

/// <summary>A version that goes, or that gets another storage class.</summary>
/// <param name="Version">As it was judged: another value of it may have to stay.</param>
/// <param name="Subject">What the rules saw.</param>
/// <param name="Rule">The id of the rule by which it goes; empty for a transition.</param>
internal readonly record struct LifecycleVerdict(RegisterValue Version, LifecycleSubject Subject, string Rule)
{
    /// <summary>If it is set, the version stays and gets this label.</summary>
    public string? NewClass { get; init; }

    /// <summary>The midnight of the pass that applies it.</summary>
    public DateTimeOffset Midnight { get; init; }

    /// <summary>It stops to be current, and stays where the bucket has versions.</summary>
    public bool IsExpiry => NewClass is null && Subject is { NoncurrentSince: null, IsDeleteMarker: false };

    /// <summary>Whether no lock keeps the version.</summary>
    /// <param name="present">Its present value.</param>
    /// <param name="at">Locks that last longer hold. Neither after the pass's midnight nor in the future: clocks may be ahead.</param>
    public bool IsAllowed(RegisterValue present, DateTimeOffset at) =>
        IsExpiry
        || NewClass is not null
        || VersionRecordCodec.DecodeFields(present.Body.Span).AllowRemoval(at, bypassesGovernance: false);
}
