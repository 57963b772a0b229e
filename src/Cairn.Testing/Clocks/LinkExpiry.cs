namespace Cairn.Testing.Clocks;

/// <summary>Interprets the end of a link or form, which its creator may have computed from either clock.</summary>
internal static class LinkExpiry
{
    /// <summary>The query parameter that holds a link's expiry on the test's clock, in seconds since 1970.</summary>
    public const string Parameter = "x-cairn-expires";

    /// <summary>The same for a form. Its policy does not have to cover a field with this prefix.</summary>
    public const string Field = "x-ignore-cairn-expires";

    /// <summary>The limit of Signature Version 4.</summary>
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(7);

    /// <summary>Clients round both the start and the lifetime to seconds.</summary>
    private const double RoundingSeconds = 2;

    /// <summary>Computes the intended lifetime from the stated end, and both clocks' times at the signature.</summary>
    public static TimeSpan ComputeLifetime(DateTimeOffset end, DateTimeOffset realStart, DateTimeOffset testStart)
    {
        TimeSpan byTestClock = end - testStart;
        TimeSpan byRealClock = end - realStart;
        if (byRealClock.Duration() > MaxLifetime + TimeSpan.FromSeconds(RoundingSeconds))
        {
            return byTestClock;
        }

        // After a jump of an hour, a link for one real hour also ends a few seconds ahead of a clock that stands still.
        bool isCoincidence = byTestClock.TotalSeconds < 60 - RoundingSeconds
            && byRealClock.TotalSeconds > RoundingSeconds
            && Math.Abs(Math.IEEERemainder(byRealClock.TotalSeconds, 60)) < RoundingSeconds;
        return byTestClock > TimeSpan.Zero && byTestClock <= MaxLifetime && !isCoincidence ? byTestClock : byRealClock;
    }

    /// <summary>Estimates the real start of a link that states only its end, assuming a lifetime of minutes.</summary>
    public static DateTimeOffset EstimateStart(DateTimeOffset end, DateTimeOffset realNow)
    {
        // The end may have been rounded up.
        long latest = realNow.ToUnixTimeSeconds() + 1;
        return DateTimeOffset.FromUnixTimeSeconds(latest - ((latest - end.Second) % 60));
    }
}
