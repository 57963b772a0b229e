using Cairn.Objects.Changes;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Formats;

/// <summary>Asks another node of this site to merge one state.</summary>
/// <param name="From">The id of the site that sent the state.</param>
/// <param name="State">The encoded state.</param>
/// <param name="Drops">The number of times that this site had dropped removal records before the state was fetched.</param>
internal sealed record MergeTask(ulong From, byte[] State, long Drops)
{
    /// <inheritdoc cref="MergeRequest.IsQuick"/>
    public bool IsQuick { get; init; }

    /// <summary>As in MergeRequest. A node of a release before 0.5.0 sends none.</summary>
    public ulong? Into { get; init; }

    public static DeliveryTopic<MergeTask, MergeResponse> Topic { get; } = new(
        "merge-state",
        () => SiteJson.Default.MergeTask,
        () => SiteJson.Default.MergeResponse,
        response => response.Outcome is MergeOutcome.BucketMissing or MergeOutcome.DateAhead);

    internal sealed record MergeResponse(MergeOutcome Outcome);
}
