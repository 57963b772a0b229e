using Cairn.Objects.Changes;

namespace Cairn.Federation.Formats;

/// <summary>How far this site has taken in what one other site has.</summary>
internal sealed record SiteProgress
{
    /// <summary>Only the node that follows the other sites responds. The response is by site.</summary>
    public static DeliveryTopic<SiteCalls.Nothing, Dictionary<ulong, SiteProgress>> Topic { get; } =
        new("site-progress", () => SiteJson.Default.Nothing, () => SiteJson.Default.Progresses, _ => false) { IsTask = false };

    public static SiteProgress Unknown { get; } = new();

    /// <summary>Every change that the other site had by this time is merged or queued. Null if no such time is known.</summary>
    public DateTimeOffset? Complete { get; init; }

    /// <summary>The last excuse of the other site since which this one has caught up with it.</summary>
    public string? EndedExcuse { get; init; }

    /// <summary>Whether this node has read what the site has stored. Until then, a missing time means nothing.</summary>
    public bool IsLoaded { get; init; }

    /// <summary>A resync holds that time back.</summary>
    public bool IsResyncing { get; init; }

    /// <summary>The number of versions in the transfer queue.</summary>
    public long Queued { get; init; }

    public long QueuedBytes { get; init; }

    /// <summary>The time of the oldest of them.</summary>
    public DateTimeOffset? Oldest { get; init; }

    /// <summary>What keeps versions from arriving, in sentences.</summary>
    public IReadOnlyList<string>? Problems { get; init; }

    /// <summary>The buckets whose settings wait, or that clash with a namesake.</summary>
    public IReadOnlyList<string>? Unsettled { get; init; }

    /// <summary>The buckets that clash with a namesake.</summary>
    public IReadOnlyList<string>? Clashes { get; init; }

    /// <summary>Up to this time, this site also has the data.</summary>
    public DateTimeOffset? Whole => Oldest < Complete ? Oldest : Complete;
}
