using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Sql.Planning;
using Cairn.Sql.Pool;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>Leaves out the files that DuckDB's own plan of a query rules out, before any of them is opened.</summary>
/// <remarks>
/// Purpose: only the optimizer resolves now(), views, subqueries and joins. It gets the query over empty stand-ins for the tables.
/// Invariant: the query must run in the transaction in which it was planned, because the transaction fixes now().
/// </remarks>
internal sealed class PlanPruning
{
    /// <summary>Opening this many files costs as much as the plan.</summary>
    private const int MinFiles = 32;

    private const int MaxPlanBytes = 4 << 20;
    private const int CacheBytes = 1 << 20;

    /// <summary>The first would remove the scans of empty tables, and the second would add scans without conditions.</summary>
    private const string Misleading = ",statistics_propagation,late_materialization";

    /// <summary>The queries whose plans have recently changed nothing.</summary>
    private readonly LruCache<string> _useless = new(CacheBytes);

    /// <summary>
    /// A plan can have neither parameters nor objects, and lacks the scans of materialized views. A change numbers the files of its table.
    /// </summary>
    public bool IsWorthwhile(QueryJob job) => CountFiles(job) > MinFiles
        && job is { Parameters: [], Objects: [] }
        && !job.Statement.Views.Any(view => view.IsMaterialized)
        && !job.Statement.Tables.Any(table => table.IsTarget)
        && _useless.Find(KeyOf(job)) is null;

    /// <param name="worker">It has the views of the stand-ins.</param>
    /// <param name="job">The query.</param>
    /// <param name="sql">Its checked text in DuckDB's dialect.</param>
    /// <param name="stop">Interrupts the worker.</param>
    public async Task<QueryJob> PruneAsync(WorkerProcess worker, QueryJob job, string sql, CancellationToken stop)
    {
        await worker.Optimizers.ApplyAsync(job, stop, Misleading);
        IReadOnlyList<string> plans = await worker.ReadTextAsync(
            $"WITH plans AS MATERIALIZED (SELECT json_serialize_plan({SqlText.Text(sql)}, optimize := true)::VARCHAR AS json) "
            + $"FROM plans WHERE strlen(json) <= {MaxPlanBytes}",
            stop);
        ILookup<string, ScanUse> uses =
            (plans is [var json] && Parse(json) is { } plan ? PlanFilters.Read(plan) : []).ToLookup(use => use.Table);
        TableScan[] scans = [.. job.Scans.Select((scan, index) => Narrow(scan, [.. uses[WorkerViews.StandInOf(index)]]))];
        if (scans.Zip(job.Scans).All(pair => pair.First.Files.SequenceEqual(pair.Second.Files)))
        {
            _useless.Put(KeyOf(job), "", 0);
        }

        return job with { Scans = scans };
    }

    private static int CountFiles(QueryJob job) => job.Scans.Sum(scan => scan.Files.Count);

    private static string KeyOf(QueryJob job) => $"{CountFiles(job)} {job.Statement.Sql}";

    private static JsonNode? Parse(string json)
    {
        try
        {
            return JsonNode.Parse(json, documentOptions: new() { MaxDepth = 1_000 })!["plans"] is JsonArray and [var plan] ? plan : null;
        }
        catch (JsonException)
        {
            // The plan has NaN or Infinity as a bare word, or is nested too deeply.
            return null;
        }
    }

    private static TableScan Narrow(TableScan scan, ScanUse[] uses)
    {
        if (uses.Length == 0
            || scan.Columns.DistinctBy(column => column.Name, StringComparer.OrdinalIgnoreCase).Count() < scan.Columns.Count)
        {
            return scan;
        }

        HashSet<ScanFile> needed =
            new(uses.SelectMany(use => FileFilter.Apply(scan.Files, scan.Columns, use.Conditions)), ReferenceEqualityComparer.Instance);
        IEnumerable<ScanFile> files = scan.Files.Where(needed.Contains);

        // DuckDB skips the row groups that cannot beat the rows that it already has, so the best files come first.
        if (uses is [{ DescendingBy: { } name }] && scan.Columns.FirstOrDefault(column => column.Name == name) is Column sorted
            && sorted.Type is "int" or "long" or "date" or "timestamp" or "timestamptz")
        {
            files = files.OrderByDescending(rows => FileFilter.ReadWhole(rows.File.UpperBounds.GetValueOrDefault(sorted.Id)));
        }

        return scan with { Files = [.. files] };
    }
}
