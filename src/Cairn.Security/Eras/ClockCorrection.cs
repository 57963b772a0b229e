using Cairn.Primitives.Clocks;

namespace Cairn.Security.Eras;

/// <summary>A step back of the store's clock, which abandons the dates that it passes over.</summary>
/// <param name="Era">The era that begins with this step.</param>
/// <param name="From">No credential of an earlier era has a later date.</param>
/// <param name="To">What the clock showed after the step.</param>
internal sealed record ClockCorrection(int Era, DateTimeOffset From, DateTimeOffset To)
{
    public bool Ends(IssueStamp issued) => issued.Era < Era && issued.Date <= From && issued.Date.IsAheadOf(To);
}
