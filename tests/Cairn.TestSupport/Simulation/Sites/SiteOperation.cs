using Cairn.Objects;
using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>One write or delete of a client, as the client saw it.</summary>
internal sealed class SiteOperation(SimSite site, string bucket, string key, TimeSpan start)
{
    public SimSite Site => site;

    public string Bucket => bucket;

    public string Key => key;

    public TimeSpan Start => start;

    public TimeSpan End { get; set; } = TimeSpan.MaxValue;

    /// <summary>Of what it writes; null for a delete.</summary>
    public string? ETag { get; init; }

    /// <summary>The version that it wrote or removed; null while that is not known.</summary>
    public VersionId? Slot { get; set; }

    public ObjectError Error { get; set; } = ObjectError.OutcomeUnknown;

    /// <summary>The ETag that it asks the object to have; null without such a condition.</summary>
    public string? Basis { get; set; }

    /// <summary>A client has read what it writes.</summary>
    public bool IsSeen { get; set; }

    public bool IsAcknowledged => Error == ObjectError.None;

    public bool IsRefused => Error is not (ObjectError.None or ObjectError.OutcomeUnknown);

    public override string ToString() =>
        $"{(ETag is null ? "delete" : $"put {ETag}")} of {bucket}/{key} {Slot} at {site.Name}, "
        + $"{start} to {(End == TimeSpan.MaxValue ? null : End)}, {Error}";
}
