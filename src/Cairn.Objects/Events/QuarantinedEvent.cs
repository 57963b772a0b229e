using Cairn.Objects.Changes;
using System.Text.Json.Serialization;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Events;

/// <summary>An event that its target has refused. It is kept outside the change log, so that later events go on.</summary>
/// <param name="Bucket">The id of its bucket.</param>
/// <param name="Key">The key of the object.</param>
/// <param name="Version">The id of the version.</param>
/// <param name="Ballot">The ballot of the change, written like the id of a version.</param>
/// <param name="Kind">Removal, DeleteMarker or Created.</param>
public sealed record QuarantinedEvent(ulong Bucket, string Key, string Version, string Ballot, EventKinds Kind)
{
    /// <summary>The bucket and the key, and why the target refused the event.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The time of the change, if it differs from the time of the ballot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Time { get; init; }

    /// <inheritdoc cref="ObjectChange.Origin"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Origin { get; init; }

    internal static QuarantinedEvent Of(ObjectChange change) => new(
        change.Bucket.Value,
        change.Key,
        change.Version.ToString(),
        new VersionId(change.Ballot).ToString(),
        ObjectEvent.KindsOf(change))
    {
        Time = change.Time == change.Ballot.Time ? null : change.Time,
        Origin = change.Origin,
    };

    internal ObjectChange ToChange() => new()
    {
        Bucket = new BucketId(Bucket),
        Key = Key,
        Version = Parse(Version),
        Origin = Origin,
        Ballot = Parse(Ballot).Birth,
        Time = Time ?? default,
        IsRemoval = Kind == EventKinds.Removal,
        IsDeleteMarker = Kind == EventKinds.DeleteMarker,
    };

    private static VersionId Parse(string text) =>
        VersionId.TryParse(text, out VersionId id)
            ? id
            : throw new InvalidDataException($"A quarantined event has the invalid ID '{text}'.");
}
