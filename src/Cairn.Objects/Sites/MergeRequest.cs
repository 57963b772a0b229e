using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>A state of another site, to be merged into this one's.</summary>
/// <param name="State">What the other site knows.</param>
/// <param name="Choose">Which of several writes is shown. Pure, and the same on all sites.</param>
public sealed record MergeRequest(SlotState State, Func<IReadOnlyList<SharedWrite>, SharedWrite> Choose)
{
    /// <summary>Where the state came from. Null only for a state without writes, or that of the intent.</summary>
    public ISlotSource? Source { get; init; }

    /// <summary>Has the bytes of a write of the state, so that they need not be fetched; null: none has.</summary>
    public KeptIntent? Intent { get; init; }

    /// <summary>SiteIdentity.Drops of this site, from before the other site read the state.</summary>
    public long Drops { get; init; }

    /// <summary>The merge ends with BodyMissing instead of fetching or copying bytes.</summary>
    public bool IsQuick { get; init; }

    /// <summary>The state has a row in the transfer queue, or will get one, so a slow transfer may save its progress.</summary>
    public bool IsResumable { get; init; }

    /// <summary>The only bucket that may take the writes of the state, or null if any bucket of that name may.</summary>
    public BucketId? Into { get; init; }

    /// <summary>Also shuts out merges that are under way on other nodes, even if there seems to be nothing to do.</summary>
    public bool IsFenced { get; init; }

    /// <summary>Writes of this site that go into the conflict log instead of standing; null: none.</summary>
    public Predicate<SharedWrite>? IsDoubted { get; init; }

    /// <summary>Asked under the promise of the object's register. False: nothing is merged.</summary>
    internal Func<ResolvedRegister, CancellationToken, ValueTask<bool>>? Allows { get; init; }
}
