using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites.Intents;

/// <summary>A write or a removal that enough sites have to keep before any site may show it.</summary>
/// <remarks>See: docs/design/sites.md.</remarks>
/// <param name="Id">Drawn for each attempt.</param>
/// <param name="State">What a site merges to carry it out: one write, or a removal.</param>
/// <param name="Basis">
/// Null without a condition. Otherwise the birth of the version that the condition was checked against; zero if there was none.
/// </param>
public sealed record WriteIntent(Ballot Id, SlotState State, Ballot? Basis)
{
    /// <summary>Where a site keeps it. Conditional writes on one basis are rivals: they need one place, and only one gets it.</summary>
    public VersionId Place => new(Basis ?? Id);

    /// <summary>The proposer has the bytes among its own intents, since it finishes the write of another site.</summary>
    internal bool IsKept { get; init; }

    /// <summary>A site with this state has carried it out, or knows of what has replaced it.</summary>
    internal bool IsDoneIn(SlotState state) => State.Writes is [var write] ? state.Knows(write.Id) : state.Includes(State);
}
