using Cairn.Sql.Files;
using Cairn.Sql.Scans;
using Cairn.Sql.Worker;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Workers;

/// <summary>The views that one worker has, and the logs that it holds in memory. A query adds only the log objects that are new.</summary>
/// <remarks>
/// Invariant: an entry is removed before the worker is asked to change it, so a failed call leaves nothing that is trusted.
/// </remarks>
internal sealed class WorkerViews(WorkerProcess worker)
{
    // The logs of other tables take memory from the statement.
    private const int MaxLogs = 16;
    private const int MaxViews = 256;

    // Queries that overtake each other differ by a few objects, which is no reason to load the log again.
    private const int MaxHidden = 32;

    private readonly OrderedDictionary<string, string?> _views = [];
    private readonly OrderedDictionary<string, (string Shape, Dictionary<string, int> Objects)?> _logs = [];

    /// <summary>The last statement without parameters, and its columns. They hold while no view changes.</summary>
    public (string Sql, IReadOnlyList<ResultColumn> Columns)? Described { get; set; }

    /// <param name="job">The statement with its tables.</param>
    /// <param name="files">Their local files.</param>
    /// <param name="hasPositions">The first table also shows where its rows lie.</param>
    /// <param name="cancellationToken">Stops the worker.</param>
    public async Task DefineAsync(QueryJob job, FileLease files, bool hasPositions, CancellationToken cancellationToken)
    {
        foreach ((int index, (TableReference table, TableScan scan)) in job.Statement.Tables.Zip(job.Scans).Index())
        {
            string[] name = [.. table.View.Split('.').Select(SqlText.Name)];
            string view = string.Join('.', name);
            string select = ScanSql.Select(scan, files, await LoadLogAsync(scan, cancellationToken), hasPositions && index == 0);
            _views.Remove(view, out string? known);
            _views[view] = null;
            if (known != select)
            {
                Described = null;
                await worker.RunAsync(
                    $"CREATE SCHEMA IF NOT EXISTS {name[0]}; CREATE OR REPLACE VIEW {view} AS {select}", cancellationToken);
            }

            _views[view] = select;
        }

        await TrimAsync(_views, MaxViews, "VIEW", cancellationToken);
        await TrimAsync(_logs, Math.Max(MaxLogs, job.Scans.Count), "TABLE", cancellationToken);
    }

    private async Task TrimAsync<T>(OrderedDictionary<string, T> made, int kept, string kind, CancellationToken cancellationToken)
    {
        while (made.Count > kept)
        {
            string name = made.GetAt(0).Key;
            made.RemoveAt(0);
            await worker.RunAsync($"DROP {kind} IF EXISTS {name}", cancellationToken);
        }
    }

    /// <returns>SQL for the rows of the log; null if there are none.</returns>
    private async Task<string?> LoadLogAsync(TableScan scan, CancellationToken cancellationToken)
    {
        if (scan.Log.Count == 0)
        {
            return null;
        }

        string table = $"{WorkerProgram.OwnSchema}.{SqlText.Name(scan.TableId)}", shape = new RowShape(scan.Columns).Signature;
        _logs.Remove(table, out var known);
        _logs[table] = null;
        HashSet<string> wanted = [.. scan.Log.Select(rows => rows.Identity)];
        int[] hidden = [.. known?.Objects.Where(pair => !wanted.Contains(pair.Key)).Select(pair => pair.Value) ?? []];
        bool isKept = known?.Shape == shape && hidden.Length <= MaxHidden && hidden.Length < known.Value.Objects.Count;
        Described = isKept ? Described : null;
        Dictionary<string, int> objects = isKept ? known!.Value.Objects : [];
        LogObject[] missing = [.. scan.Log.Where(rows => objects.TryAdd(rows.Identity, objects.Count))];
        if (missing.Length > 0)
        {
            string select = LogSql.Write(worker.InputPath, scan, missing.Select(rows => (rows, objects[rows.Identity])));
            await worker.RunAsync(
                isKept ? $"INSERT INTO {table} {select}" : $"CREATE OR REPLACE TABLE {table} AS {select}", cancellationToken);
        }

        _logs[table] = (shape, objects);
        return isKept && hidden.Length > 0 ? $"(FROM {table} WHERE {LogSql.Object} NOT IN ({string.Join(',', hidden)}))" : table;
    }
}
