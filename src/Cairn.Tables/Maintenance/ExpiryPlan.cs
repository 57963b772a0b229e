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

    /// <summary>The branches and tags that are older than their own limit.</summary>
    public static IEnumerable<string> ChooseRefs(TableMetadata table, DateTimeOffset now) => table.Refs.Keys.Where(name =>
        name != TableMetadata.MainBranch
        && now.ToUnixTimeMilliseconds() - table.FindSnapshot(table.Refs[name])?.TimeMs > table.Retentions[name].MaxRefAgeMs);

    /// <summary>The snapshot of a branch or tag, and the ancestors that its retention settings keep.</summary>
    public static IEnumerable<long> FindKept(TableMetadata table, string name, DateTimeOffset now)
    {
        yield return table.Refs[name];
        RefRetention retention = table.Retentions[name];
        Dictionary<long, Snapshot> unseen = retention is { MinSnapshots: null, MaxSnapshotAgeMs: null }
            ? []
            : table.Snapshots.ToDictionary(snapshot => snapshot.Id);
        long? next = table.Refs[name];
        for (int count = 0; next is { } id && unseen.Remove(id, out Snapshot? snapshot); count++)
        {
            if (count < retention.MinSnapshots || now.ToUnixTimeMilliseconds() - snapshot.TimeMs < retention.MaxSnapshotAgeMs)
            {
                yield return id;
            }

            next = snapshot.ParentId;
        }
    }
}
