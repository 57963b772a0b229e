using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Passes;

/// <summary>Keeps this node out of a pass until its time has been confirmed by the other nodes.</summary>
/// <remarks>
/// A write carries the time of its node, and nobody can overwrite one from far in the future. A share of a pass is too much to write
/// with a time that may be wrong.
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
}
