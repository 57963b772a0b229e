using Cairn.Primitives.Clocks;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Maintenance;

/// <summary>Removes the days that lie wholly before a table's retention period.</summary>
/// <remarks>
/// Purpose: an exact table is not partitioned by day, so a file with both old and recent rows is rewritten. The limit
/// moves once a day, and no file is rewritten more often.
/// </remarks>
internal sealed class Retention(TableCore core)
{
    private const int CacheBytes = 4 << 20;

    /// <summary>For a file whose bounds cannot tell, the last condition that none of its rows has met.</summary>
    private readonly LruCache<string> _searched = new(CacheBytes);

    /// <returns>A recent state of the table.</returns>
    public async Task<TableState> RunAsync(TableState table, long maxBytes, CancellationToken cancellationToken)
    {
        TableSettings settings = table.Settings;
        if (settings.RetentionDays == 0)
        {
            return table;
        }

        int firstDay = TimeText.ToDay(core.Time.GetExpiryTime()) - settings.RetentionDays;
        IReadOnlyList<ScanFile> files = (await core.ReadFilesAsync(table, cancellationToken)).Scans;
        if (table.Metadata.Columns.FirstOrDefault(column => column.Id == settings.RetentionFieldId) is not { } time)
        {
            ScanFile[] old = [.. files.Where(scan => scan.File.Day < firstDay)];
            return old.Length == 0 ? table : await CommitAsync(table, [], old, cancellationToken) ?? table;
        }

        long limit = time.Type == "date" ? firstDay : firstDay * TimeSpan.MicrosecondsPerDay;
        TableState recent = table;
        foreach (ScanFile scan in files.TakeWhile(_ => maxBytes > 0))
        {
            if (await TrimAsync(table, scan, time, limit, cancellationToken) is { } kept)
            {
                maxBytes -= scan.File.SizeBytes;
                recent = await CommitAsync(table, kept, [scan], cancellationToken) ?? recent;
            }
        }

        return recent;
    }

    /// <returns>The files with the remaining rows, or null if no row has expired.</returns>
    private async Task<IReadOnlyList<DataFile>?> TrimAsync(
        TableState table, ScanFile scan, Column time, long limit, CancellationToken cancellationToken)
    {
        string search = $"{time.Id} < {limit}";
        if (FileFilter.ReadWhole(scan.File.LowerBounds.GetValueOrDefault(time.Id)) >= limit
            || _searched.Find(scan.File.Path) == search)
        {
            return null;
        }

        string isOld = $"{SqlText.Name(time.Name)} < {SqlText.Type(time.Type)} {ValueSql.Of($"{limit}", time.Type)}";
        string oldRows = $"{SqlText.Table(table.Name)} WHERE {isOld}";
        long count =
            await RowCount.ReadAsync(core, table, oldRows, [time.Name], [new(scan.File, [])], cancellationToken);
        if (count == 0)
        {
            _searched.Put(scan.File.Path, search, 0);
            return null;
        }

        if (count == scan.File.Rows)
        {
            return [];
        }

        TableScan rest = new(table.Id, table.Metadata.Columns, [scan], [], HasUniqueIds: false)
        {
            SelectWritten = rows => $"(FROM {rows} WHERE ({isOld}) IS NOT TRUE)",
        };
        WriteJob job = new(rest, table.Target with { MovesRows = true }) { IsRewrite = true };
        return await core.Parts.Engine.WriteAsync(job, cancellationToken);
    }

    private async Task<TableState?> CommitAsync(
        TableState planned, IReadOnlyList<DataFile> kept, ScanFile[] old, CancellationToken cancellationToken)
    {
        int days = planned.Settings.RetentionDays;
        FileChange change = new(kept.Count == 0 ? "delete" : "overwrite", kept, old);
        TableState? committed = await core.CommitFilesAsync(planned, change, Begin, rebase: null, cancellationToken);
        if (committed is not null)
        {
            core.Events.OnNoted(
                $"Dropped the rows older than {days} days from {old.Length} files of the table {planned.Name}.");
        }

        return committed;

        MetadataEdit? Begin(TableState newest) => newest.Settings.RetentionDays == days
            && newest.Settings.RetentionFieldId == planned.Settings.RetentionFieldId
            && !CompactionPlan.HasRestoredColumn(planned.Metadata, newest.Metadata)
                ? core.Roots.Edit(newest)
                : null;
    }
}
