using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Maintenance;

/// <summary>Chooses the snapshots that a table no longer keeps.</summary>
internal static class ExpiryPlan
{
    // A commit a minute is 1,440 a day, and some engines refuse a metadata file of more than a few megabytes.
    private const int RecentKept = 300;

    private static readonly TimeSpan Recent = TimeSpan.FromDays(1);
    private static readonly TimeSpan Hourly = TimeSpan.FromDays(7);

    /// <summary>Keeps what a branch or tag names, the last of the past day, and the last of each hour for a week.</summary>
    public static HashSet<long> Choose(IReadOnlyList<Snapshot> snapshots, IEnumerable<long> named, DateTimeOffset now)
    {
        IEnumerable<Snapshot> Within(TimeSpan age) => snapshots.Where(snapshot => snapshot.TimeMs > (now - age).ToUnixTimeMilliseconds());
        IEnumerable<Snapshot> kept = Within(Recent).TakeLast(RecentKept)
            .Concat(Within(Hourly).GroupBy(snapshot => snapshot.TimeMs / TimeSpan.MillisecondsPerHour).Select(hour => hour.Last()));
        return [.. snapshots.Except(kept).Select(snapshot => snapshot.Id).Except(named)];
    }
}
