using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Passes;

/// <summary>Keeps this node out of a pass until its time has been confirmed by the other nodes.</summary>
/// <remarks>
/// A write carries the time of its node. A share of a pass is too much to write with a time that may be wrong.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ClockGuard(TimeProvider time)
{
    private static readonly TimeSpan MaxLead = TimeSpan.FromMinutes(5);

    /// <summary>Returns what this node waits for, in words for the operator, or null if it may take part.</summary>
    public string? FindProblem()
    {
        if (time is not NodeClock clock)
        {
            return null;
        }

        if (clock.UnconfirmedLead is not { } lead)
        {
            return "waiting until this node's clock has been compared with those of the other nodes";
        }

        return lead > MaxLead ? "waiting until the clocks of most nodes agree" : null;
    }

    /// <summary>Like FindProblem, for a pass that deletes by age. Such a pass also needs a time that the store's record allows.</summary>
    public string? FindExpiryProblem() => time switch
    {
        NodeClock { AwaitsRecord: true } => "waiting until the store's recorded time has been read",
        NodeClock { HeldAt: not null } => "waiting until the clock is corrected, or confirmed with 'cairn admin clock confirm'",
        _ => FindProblem(),
    };
}
