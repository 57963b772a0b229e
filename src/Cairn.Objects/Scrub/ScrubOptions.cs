namespace Cairn.Objects.Scrub;

/// <summary>How often and how fast drives are read through.</summary>
/// <param name="Period">
/// The time from the end of one scrub to the next. Zero disables scrubs, and with null, the device decides.
/// </param>
/// <param name="BytesPerSecond">A limit for each drive, which applies even on an idle node, or null.</param>
public sealed record ScrubOptions(TimeSpan? Period, long? BytesPerSecond)
{
    /// <summary>A full hard disk takes days to read, so weekly scrubs would hardly ever let it rest.</summary>
    internal TimeSpan GetPeriod(bool isSlow) => Period ?? TimeSpan.FromDays(isSlow ? 30 : 7);
}
