using Cairn.Objects.Sites;

namespace Cairn.Federation.Formats;

/// <summary>How far this site has compared itself with another one.</summary>
/// <param name="Run">Drawn for each comparison, so that one which was begun anew takes nothing over from the one before.</param>
/// <param name="Cursor">Where it goes on; null: it has ended.</param>
/// <param name="Ended">When a comparison last came to its end; null: never.</param>
/// <param name="Seen">States that this run has looked at.</param>
/// <param name="Changed">Those of them that this site lacked.</param>
internal sealed record ComparisonCheckpoint(ulong Run, WalkCursor? Cursor, DateTimeOffset? Ended, long Seen, long Changed)
{
    /// <summary>The run looks for changes that the log does not name. A release before 0.5.0 does not record that.</summary>
    public bool? IsOwed { get; init; }

    /// <summary>Whether this site is not complete before the run ends.</summary>
    public bool HoldsBack => Cursor is not null && IsOwed != false;

    /// <summary>What the other site has kept from this one since the run began, as in a pull, joined by spaces.</summary>
    public string? Scope { get; init; }
}
