namespace Cairn.Cluster.Membership.Detection;

/// <summary>Decides whether to report a clock as wrong. IsNamed is true while the clock is reported.</summary>
internal sealed class ClockVerdict
{
    // While nodes start one after another, the median comes from only a few clocks, which may be the wrong ones.
    private const int OffensesBeforeNamed = 5;

    private int _offenses;

    public bool IsNamed { get; private set; }

    /// <summary>Updates the verdict with a new measurement.</summary>
    /// <param name="deviation">The clock's offset from the median of all clocks.</param>
    /// <param name="limit">
    /// A clock that stays beyond this limit is wrong, and a clock within half of it is correct. In between, the verdict
    /// does not change, because a clock near the limit would otherwise be reported again and again.
    /// </param>
    /// <returns>Whether the verdict changed.</returns>
    public bool Judge(TimeSpan deviation, TimeSpan limit)
    {
        TimeSpan distance = deviation.Duration();
        _offenses = distance > limit ? Math.Min(_offenses + 1, OffensesBeforeNamed) : 0;
        bool wasNamed = IsNamed;
        IsNamed = IsNamed ? distance >= limit / 2 : _offenses == OffensesBeforeNamed;
        return IsNamed != wasNamed;
    }
}
