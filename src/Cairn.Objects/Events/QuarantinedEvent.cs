using Cairn.Objects.Changes;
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

    internal static QuarantinedEvent Of(ObjectChange change) => new(
        change.Bucket.Value,
        change.Key,
        change.Version.ToString(),
        new VersionId(change.Ballot).ToString(),
        ObjectEvent.KindsOf(change));

    internal ObjectChange ToChange() => new()
    {
        Bucket = new BucketId(Bucket),
        Key = Key,
        Version = Parse(Version),
        Ballot = Parse(Ballot).Birth,
        IsRemoval = Kind == EventKinds.Removal,
        IsDeleteMarker = Kind == EventKinds.DeleteMarker,
    };

    private static VersionId Parse(string text) =>
        VersionId.TryParse(text, out VersionId id)
            ? id
            : throw new InvalidDataException($"A quarantined event has the invalid ID '{text}'.");
}
