using Cairn.Http.Errors;
using Cairn.Objects.Events;

namespace Cairn.Delivery.Events;

/// <summary>What S3 and MinIO call the kinds of events.</summary>
public static class EventNames
{
    private static readonly (string Name, EventKinds Kinds)[] Sent =
    [
        ("s3:ObjectCreated:*", EventKinds.Created),
        ("s3:ObjectCreated:Put", EventKinds.Put),
        ("s3:ObjectCreated:Copy", EventKinds.Copy),
        ("s3:ObjectCreated:Post", EventKinds.Post),
        ("s3:ObjectCreated:CompleteMultipartUpload", EventKinds.Completion),
        ("s3:ObjectRemoved:*", EventKinds.Removed),
        ("s3:ObjectRemoved:Delete", EventKinds.Removal),
        ("s3:ObjectRemoved:DeleteMarkerCreated", EventKinds.DeleteMarker),
    ];

    /// <summary>Never sent. mc asks for them beside the others by default, and would not work if they were refused.</summary>
    private static readonly string[] Tolerated = ["s3:ObjectAccessed:*", "s3:BucketCreated:*", "s3:BucketRemoved:*"];

    public static string Of(EventKinds kind) => Array.Find(Sent, known => known.Kinds == kind).Name;

    /// <exception cref="S3Exception">They ask for events that would never come.</exception>
    public static EventKinds Parse(IReadOnlyList<string> names)
    {
        EventKinds kinds = names.Aggregate(EventKinds.None, (all, name) => all | Find(name));
        string? unknown = names.FirstOrDefault(name => Find(name) == EventKinds.None
            && !(kinds != EventKinds.None && Tolerated.Contains(name)));
        return unknown is null && kinds != EventKinds.None ? kinds : throw new S3Exception(S3Error.InvalidArgument
            .Because($"The event is not supported for notifications. Accepted: {string.Join(", ", Sent.Select(known => known.Name))}.")
            .With("ArgumentName", "Event")
            .With("ArgumentValue", unknown ?? ""));
    }

    private static EventKinds Find(string name) => Array.Find(Sent, known => known.Name == name).Kinds;
}
