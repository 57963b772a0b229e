using System.Globalization;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Maintenance;

/// <summary>Chooses the snapshots that a table no longer keeps.</summary>
/// <remarks>The tables of other engines follow "Snapshot Retention Policy" in Iceberg's table specification.</remarks>
internal static class ExpiryPlan
{
    // A commit a minute is 1,440 a day, and some engines refuse a metadata file of more than a few megabytes.
    private const int RecentKept = 300;
    private const long IcebergSnapshotAgeMs = 5 * TimeSpan.MillisecondsPerDay;

    private static readonly TimeSpan Recent = TimeSpan.FromDays(1);
    private static readonly TimeSpan Hourly = TimeSpan.FromDays(7);

    public static HashSet<long> Choose(TableState table, IEnumerable<string> keptRefs, DateTimeOffset now)
    {
        IReadOnlyList<Snapshot> all = table.Metadata.Snapshots;
        long? maxAgeMs = DefaultsOf(table).MaxSnapshotAgeMs;
        IEnumerable<Snapshot> young =
            table.IsManaged ? Thin(all, now) : all.Where(snapshot => now.ToUnixTimeMilliseconds() - snapshot.TimeMs < maxAgeMs);
        IEnumerable<long> named = keptRefs.SelectMany(name => FindKept(table.Metadata, name, RetentionOf(table, name), now));
        return [.. all.Except(young).Select(snapshot => snapshot.Id).Except(named)];
    }

    /// <summary>The branches and tags that are older than their limit.</summary>
    public static IEnumerable<string> ChooseRefs(TableState table, DateTimeOffset now) => table.Metadata.Refs
        .Where(named => named.Key != TableMetadata.MainBranch && !BackupName.IsTag(named.Key)
            && now.ToUnixTimeMilliseconds() - table.Metadata.FindSnapshot(named.Value)?.TimeMs > RetentionOf(table, named.Key).MaxRefAgeMs)
        .Select(named => named.Key);

    /// <summary>The snapshot of a branch or tag, and the ancestors that its retention settings keep.</summary>
    public static IEnumerable<long> FindKept(TableMetadata table, string name, RefRetention retention, DateTimeOffset now)
    {
        yield return table.Refs[name];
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

    /// <summary>Keeps the last snapshots of the past day, and the last of each hour for a week.</summary>
    private static IEnumerable<Snapshot> Thin(IReadOnlyList<Snapshot> snapshots, DateTimeOffset now)
    {
        IEnumerable<Snapshot> Within(TimeSpan age) => snapshots.Where(snapshot => snapshot.TimeMs > (now - age).ToUnixTimeMilliseconds());
        return Within(Recent).TakeLast(RecentKept)
            .Concat(Within(Hourly).GroupBy(snapshot => snapshot.TimeMs / TimeSpan.MillisecondsPerHour).Select(hour => hour.Last()));
    }

    private static RefRetention RetentionOf(TableState table, string name)
    {
        RefRetention own = table.Metadata.Retentions[name], defaults = DefaultsOf(table);
        return own with
        {
            MinSnapshots = own.MinSnapshots ?? (table.Metadata.Branches.Contains(name) ? defaults.MinSnapshots : null),
            MaxRefAgeMs = own.MaxRefAgeMs ?? defaults.MaxRefAgeMs,
        };
    }

    private static RefRetention DefaultsOf(TableState table)
    {
        long? Read(string name)
        {
            if (table.IsManaged || !table.Metadata.Properties.TryGetValue($"history.expire.{name}", out string? text))
            {
                return null;
            }

            return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long value)
                ? value
                : throw TableException.Invalid($"The table property history.expire.{name} is not a whole number. Correct or remove it.");
        }

        return new RefRetention(Read("min-snapshots-to-keep"), Read("max-snapshot-age-ms") ?? IcebergSnapshotAgeMs, Read("max-ref-age-ms"));
    }
}
