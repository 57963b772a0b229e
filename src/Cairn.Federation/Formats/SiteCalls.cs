using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Formats;

/// <summary>All calls between sites. Each may be repeated.</summary>
/// <remarks>See: docs/formats/sites.md.</remarks>
internal static class SiteCalls
{
    private static readonly SiteJson Json = SiteJson.Default;

    /// <summary>Greetings alone.</summary>
    public static SiteCall<Nothing, Nothing> Hello { get; } =
        new(1, Json.Nothing, Json.Nothing) { AllowsRestored = true, HasReceipts = true };

    /// <summary>The caller follows the log from its present end on.</summary>
    public static SiteCall<Place, Place> Follow { get; } = new(2, Json.Place, Json.Place);

    /// <summary>The states of what has changed behind a place. Waits a moment for something to change.</summary>
    public static SiteCall<PullRequest, PullAnswer> Pull { get; } =
        new(3, Json.PullRequest, Json.PullAnswer) { IsBulk = true, HasReceipts = true, Lane = SiteLane.States };

    /// <summary>The caller will never ask for what is before a place.</summary>
    public static SiteCall<Place, Nothing> Confirm { get; } = new(4, Json.Place, Json.Nothing);

    /// <summary>The states of everything, a page at a time.</summary>
    public static SiteCall<WalkPlace, WalkPlace> Walk { get; } =
        new(5, Json.WalkPlace, Json.WalkPlace) { IsBulk = true, Lane = SiteLane.States };

    /// <summary>The states of some versions, in the order in which they are named; fewer where they do not fit.</summary>
    public static SiteCall<LookupRequest, Fence> Lookup { get; } = new(6, Json.LookupRequest, Json.Fence);

    /// <summary>As Lookup, for a restored site, which merges none of them.</summary>
    public static SiteCall<LookupRequest, Fence> Verify { get; } = Lookup with { Operation = 7, AllowsRestored = true };

    /// <summary>A run of stored bytes; none where the write is gone.</summary>
    public static SiteCall<BytesRequest, Nothing> Bytes { get; } = new(8, Json.BytesRequest, Json.Nothing) { IsBulk = true };

    /// <summary>The site takes in the caller's shared items and the states that come along, durably.</summary>
    public static SiteCall<PushRequest, Verdict> Push { get; } = new(9, Json.PushRequest, Json.Verdict);

    /// <summary>
    /// Without items in the request: a page of all, without contents. Otherwise those, with contents, as far as they fit.
    /// </summary>
    public static SiteCall<ItemList, ItemList> Items { get; } = new(10, Json.ItemList, Json.ItemList);

    /// <summary>The site takes in the removals that come along, which are about to be forgotten.</summary>
    public static SiteCall<Nothing, Burial> Bury { get; } = new(11, Json.Nothing, Json.Burial);

    /// <summary>All sites have taken in the removals that come along: the site forgets them.</summary>
    public static SiteCall<Nothing, Nothing> Forget { get; } = new(12, Json.Nothing, Json.Nothing);

    /// <summary>The site compares itself with the caller.</summary>
    public static SiteCall<Nothing, Nothing> Compare { get; } = new(13, Json.Nothing, Json.Nothing);

    /// <summary>The site removes the caller, unless it lacks something that the caller has.</summary>
    public static SiteCall<Farewell, Nothing> Leave { get; } = new(14, Json.Farewell, Json.Nothing);

    /// <summary>The site keeps the intent that comes along.</summary>
    public static SiteCall<Claim, VoteAnswer> Propose { get; } = new(15, Json.Claim, Json.VoteAnswer);

    /// <summary>The caller will not commit the intent that comes along. The verdict: the site has not begun to finish it.</summary>
    public static SiteCall<Claim, Verdict> Withdraw { get; } = new(16, Json.Claim, Json.Verdict);

    /// <summary>A run of the stored bytes of an intent that the site proposes; none where they are gone.</summary>
    public static SiteCall<IntentBytesRequest, Nothing> IntentBytes { get; } =
        new(17, Json.IntentBytesRequest, Json.Nothing) { Lane = SiteLane.Clients };

    internal sealed record Nothing;

    /// <param name="Generation">Drawn by the follower whenever it begins anew.</param>
    /// <param name="Position">In the change log.</param>
    internal sealed record Place(ulong Generation, long Position)
    {
        /// <inheritdoc cref="StreamCheckpoint.Fingerprint"/>
        public ulong? Fingerprint { get; init; }
    }

    /// <param name="After">Where to go on.</param>
    /// <param name="Skip">Changes of the next segment that were sent already.</param>
    /// <param name="Applied">The caller has merged or queued everything up to this position.</param>
    internal sealed record PullRequest(Place After, int Skip, long Applied)
    {
        /// <summary>How many bytes of small objects may ride along. A release before 0.5.0 sends none, and expects all.</summary>
        public int? BodyBytes { get; init; }
    }

    /// <param name="Position">All changes up to here were sent; null: the log does not have what the caller needs.</param>
    /// <param name="Skip">And so many of the next segment.</param>
    internal sealed record PullAnswer(long? Position, int Skip)
    {
        /// <inheritdoc cref="StreamCheckpoint.Fingerprint"/>
        public ulong? Fingerprint { get; init; }

        /// <summary>The mark that the caller reaches with this batch, in milliseconds from the arrival of its request.</summary>
        public long? MarkMs { get; init; }

        /// <summary>How long the site took to prepare the batch.</summary>
        public long ServedMs { get; init; }

        /// <summary>A digest of each rule that keeps objects from the caller.</summary>
        public IReadOnlyList<string>? Scope { get; init; }

        /// <summary>Versions that have changed, but whose states the site cannot read.</summary>
        public IReadOnlyList<SlotName>? Unreadable { get; init; }
    }

    /// <param name="Cursor">Null: the end.</param>
    internal sealed record WalkPlace(WalkCursor? Cursor)
    {
        /// <inheritdoc cref="PullAnswer.Unreadable"/>
        public IReadOnlyList<SlotName>? Unreadable { get; init; }
    }

    /// <param name="ClosedMs">For how long the caller has refused writes. A release before 0.5.0 sends none.</param>
    internal sealed record Farewell(long? ClosedMs);

    /// <param name="Names">The versions.</param>
    /// <param name="WithCurrent">Also the current version of the first one's key, where that is another one.</param>
    /// <param name="After">First, writes of the first key that are under way end, or are decided again after this time.</param>
    internal sealed record LookupRequest(IReadOnlyList<SlotName> Names, bool WithCurrent, Ballot? After = null)
    {
        /// <summary>The caller has lost the data of these versions, so no filter applies.</summary>
        public bool IsForRepair { get; init; }
    }

    /// <param name="Drops">Of the site that merges: see MergeRequest.Drops.</param>
    internal sealed record Fence(long Drops);

    /// <param name="Bucket">What was changed, or holds what was.</param>
    /// <param name="Drops">As in Fence.</param>
    /// <param name="Intent">The place of the intent that has the bytes, and is done with this; null: there is none.</param>
    internal sealed record PushRequest(string Bucket, long Drops, VersionId? Intent = null);

    /// <param name="Deadline">See IntentClaim.</param>
    /// <param name="Drops">As in Fence.</param>
    internal sealed record Claim(Ballot Deadline, long Drops);

    internal sealed record VoteAnswer(IntentVote Vote);

    internal sealed record IntentBytesRequest(SlotName Name, IntentRange Range);

    internal sealed record BytesRequest(SlotName Name, PieceRange Range);

    /// <param name="Items">In the order of their names.</param>
    /// <param name="After">The list of all items goes on behind this name; null in an answer: it has ended.</param>
    internal sealed record ItemList(IReadOnlyList<ItemChange> Items, string? After);

    /// <param name="Burials">See Standing.</param>
    /// <param name="Members">The ids in the site's roster afterwards.</param>
    internal sealed record Burial(long Burials, IReadOnlyList<ulong> Members)
    {
        /// <summary>The indexes of the purges that have lost against a lock at the site.</summary>
        public IReadOnlyList<int>? Lost { get; init; }
    }

    internal sealed record Verdict(bool IsDurable);
}
