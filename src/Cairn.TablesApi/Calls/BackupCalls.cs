using System.Diagnostics;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Service;
using Cairn.TablesApi.Contracts;

namespace Cairn.TablesApi.Calls;

/// <summary>Backups of the catalog, and the way back from them.</summary>
internal sealed class BackupCalls(TableService service, TableOptions options)
{
    private const int MaxDays = 36_500;

    public async Task<Answers.BackedUp> BackUpAsync(CancellationToken cancellationToken)
    {
        BackupDescription backup = await service.Backups.BackUpAsync(cancellationToken);
        return new(true, $"Created the backup {backup.Name}.", backup.Name, backup.Time);
    }

    /// <summary>Lists the backups of some days; 0 means 30.</summary>
    public async Task<Answers.BackupList> ListAsync(int days, CancellationToken cancellationToken)
    {
        var backups = await service.Backups.ListAsync(
            days switch { 0 => 30, > 0 and <= MaxDays => days, _ => throw TableException.Invalid($"days is 1 to {MaxDays}.") },
            cancellationToken);
        return new(
            [.. backups.Select(each => new Answers.Backup(each.Name, each.NodeId, each.Time, each.SizeBytes, each.Time))], backups.Count);
    }

    public async Task<Answers.BackupState> ReadStateAsync(CancellationToken cancellationToken)
    {
        var backups = await service.Backups.ListAsync(MaxDays, cancellationToken);
        Dictionary<string, string> status = new()
        {
            ["enabled"] = options.BackupInterval is null ? "false" : "true",
            ["interval_seconds"] = $"{options.BackupInterval?.TotalSeconds ?? 0}",
            ["retention_days"] = $"{options.BackupRetentionDays}",
            ["backups"] = $"{backups.Count}",
        };
        if (backups is not [var newest, ..])
        {
            return new(options.NodeId, status, NodeCalls.Healthy, null, null);
        }

        string health = await service.Backups.IsOverdueAsync(newest, cancellationToken) ? "degraded" : NodeCalls.Healthy;
        return new(options.NodeId, status, health, newest.Time, service.Backups.ComputeNextTime(newest, DateTimeOffset.UtcNow));
    }

    public async Task<Answers.Restored> RestoreAsync(Requests.Restore request, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        RestoreReport report = await service.Restores.RestoreAsync(Read(request), cancellationToken);
        int CountOf(RestoreOutcome outcome) => report.Tables.Count(table => table.Outcome == outcome);
        (int restored, int skipped, int failed) =
            (CountOf(RestoreOutcome.Restored), CountOf(RestoreOutcome.Skipped), CountOf(RestoreOutcome.Failed));
        string message = $"{(request.DryRun ? "Nothing was changed. Would be restored" : "Restored")}: {restored}; skipped: {skipped}; "
            + $"failed: {failed}.";
        return new(failed == 0, message, report.BackupFile, $"{Stopwatch.GetElapsedTime(start).TotalSeconds:F3}s")
        {
            EntriesTotal = report.Tables.Count,
            EntriesOk = restored,
            EntriesSkipped = skipped,
            EntriesError = failed,
            Errors =
                [.. report.Tables.Where(table => table.Outcome == RestoreOutcome.Failed).Select(table => $"{table.Name}: {table.Message}")],
            Details = report.Tables.GroupBy(table => table.Name)
                .ToDictionary(same => same.Key, same => string.Join(' ', same.Select(table => table.Message))),
        };
    }

    private static RestoreRequest Read(Requests.Restore request)
    {
        string? file = string.IsNullOrEmpty(request.BackupFile) ? null : request.BackupFile;
        if (request.FromLatest == (file is not null))
        {
            throw TableException.Invalid("Either specify a backup_file or set from_latest to true.");
        }

        if (request.Filters?.Any(filter => filter.Key != "table" || filter.Value is null) == true)
        {
            throw TableException.Invalid("The only supported filter is table: a name that may contain the wildcards * and ?.");
        }

        return new RestoreRequest
        {
            BackupFile = file,
            IsDryRun = request.DryRun,
            Overwrites = request.Overwrite,
            Validates = request.Validate,
            Patterns = [.. Given.List(request.KeyPatterns, "key_patterns"), .. (request.Filters ?? []).Values],
            ChosenMetadata = Given.List(request.MetadataFiles, "metadata_files"),
        };
    }
}
