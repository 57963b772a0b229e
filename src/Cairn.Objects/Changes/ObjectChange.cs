using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Changes;

/// <summary>A change of an object, as the change log tells of it.</summary>
public sealed record ObjectChange
{
    public required BucketId Bucket { get; init; }

    public required string Key { get; init; }

    /// <summary>The version that was written or removed.</summary>
    public required VersionId Version { get; init; }

    /// <summary>The ID that the version had in the store from which it came, or null.</summary>
    public Guid? Origin { get; init; }

    /// <summary>The version ID that clients know.</summary>
    public string VersionName => VersionOrigin.NameOf(Version, Origin);

    /// <summary>Of two changes of one version the one with the higher ballot came later.</summary>
    public required Ballot Ballot { get; init; }

    /// <summary>The version is gone. Otherwise it was written, or got other tags or another list.</summary>
    public required bool IsRemoval { get; init; }

    /// <summary>What was written is a delete marker.</summary>
    public required bool IsDeleteMarker { get; init; }

    /// <summary>Only tags, a lock or the like have changed. False where that is not certain.</summary>
    public bool IsAmendment { get; init; }

    /// <summary>The time of the ballot. If that is in the future, the time at which the change was read from the log.</summary>
    public DateTimeOffset Time
    {
        get => field == default ? Ballot.Time : field;
        init;
    }
}
