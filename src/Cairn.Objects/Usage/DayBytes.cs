namespace Cairn.Objects.Usage;

/// <summary>A number of bytes that belongs to a day.</summary>
/// <param name="Day">Days since 1970, in UTC.</param>
/// <param name="Bytes">Not negative.</param>
internal readonly record struct DayBytes(int Day, long Bytes)
{
    /// <summary>The days over which growth is told.</summary>
    public const int Kept = 30;

    public static int DayOf(DateTimeOffset time) => (int)(time.ToUnixTimeSeconds() / TimeSpan.SecondsPerDay);

    /// <summary>One sum for each of the latest days, oldest first.</summary>
    public static DayBytes[] Sum(IEnumerable<DayBytes> days) =>
    [
        .. days.GroupBy(day => day.Day, (day, same) => new DayBytes(day, same.Sum(one => one.Bytes)))
            .OrderBy(day => day.Day).TakeLast(Kept),
    ];
}
