using System.Text;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;

namespace Cairn.Tables.Queries;

/// <summary>Runs statements. A query sees every row that was acknowledged before it began, and needs no other node.</summary>
public sealed class TableQueries
{
    private readonly TableCore _core;
    private readonly QueryPlanner _planner;
    private readonly TableChanges _changes;
    private readonly ResultPages _pages;
    private readonly ResultCache _cache;

    internal TableQueries(TableCore core, QueryPlanner planner, TableChanges changes)
    {
        (_core, _planner, _changes) = (core, planner, changes);
        _pages = new ResultPages(core.Parts);
        _cache = new ResultCache(core.Parts);
    }

    /// <summary>Runs SELECT, EXPLAIN, UPDATE or DELETE and returns the first page, or returns the page of a cursor.</summary>
    public async Task<QueryPage> QueryAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        if (request.Limit is < 1 or > TableLimits.PageRows)
        {
            throw TableException.Invalid($"The limit must be between 1 and {TableLimits.PageRows}. Use the cursor to get more rows.");
        }

        if (!string.IsNullOrEmpty(request.Cursor))
        {
            return await _pages.ReadAsync(request.Cursor, request.Limit, cancellationToken);
        }

        if (ChangeStatement.Parse(request.Sql) is { } change)
        {
            long count = request.MayChange
                ? await _changes.RunAsync(change, request.Parameters, cancellationToken)
                : throw new TableException(TableError.Forbidden, "UPDATE and DELETE require write permission.");
            return new QueryPage([new ResultColumn("count", "BIGINT")], [Encoding.UTF8.GetBytes($"{{\"count\":{count}}}")], null)
            {
                Tables = [change.Table.ToString()],
                Kind = change.IsUpdate ? "update" : "delete",
            };
        }

        Statement statement = await _planner.InspectAsync(request.Sql, cancellationToken);
        (ResultPiece page, bool isCached) = request.MaxAge > TimeSpan.Zero
            && _cache.Find(ResultCache.KeyOf(request, []), request.MaxAge) is { } old
            ? (old, true)
            : await TableCore.PlanAsync(() => SelectAsync(statement, request, cancellationToken));
        return new QueryPage(page.Columns, page.Rows, page.Next)
        {
            IsCached = isCached,
            Tables = [.. statement.Tables.Select(table => table.Name).Distinct()],
        };
    }

    /// <summary>Runs a query and returns all its rows.</summary>
    public async Task<QueryOutput> ExportAsync(QueryRequest request, ResultFormat format, CancellationToken cancellationToken)
    {
        if (ChangeStatement.Parse(request.Sql) is not null)
        {
            throw TableException.Invalid("UPDATE and DELETE have no rows to export. Omit the format for these statements.");
        }

        return await TableCore.PlanAsync(async () => await _core.Parts.Engine.QueryAsync(
            await PlanAsync(request.Sql, request, cancellationToken) with { Format = format }, cancellationToken));
    }

    public Task<QueryEstimate> EstimateAsync(QueryRequest request, CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
    {
        QueryJob job = await PlanAsync(ChangeStatement.Parse(request.Sql)?.Select ?? request.Sql, request, cancellationToken);
        DataFile[] files = [.. job.Scans.SelectMany(scan => scan.Files).Select(scan => scan.File)];
        LogHeader[] log = [.. job.Scans.SelectMany(scan => scan.Log).Select(item => item.Header)];
        return new QueryEstimate(
            files.Length,
            files.Sum(file => file.SizeBytes) + log.Sum(header => (long)header.SizeBytes),
            files.Sum(file => file.Rows) + log.Sum(header => (long)header.Rows));
    });

    private async Task<QueryJob> PlanAsync(string sql, QueryRequest request, CancellationToken cancellationToken)
    {
        Statement statement = await _planner.InspectAsync(sql, cancellationToken);
        List<TableView> views = await _planner.ReadViewsAsync(statement, cancellationToken);
        return await _planner.PlanAsync(statement, views, request.Parameters, cancellationToken);
    }

    private async Task<(ResultPiece Page, bool IsCached)> SelectAsync(
        Statement statement, QueryRequest request, CancellationToken cancellationToken)
    {
        long began = _core.Time.GetTimestamp();
        List<TableView> views = await _planner.ReadViewsAsync(statement, cancellationToken);
        string key = ResultCache.KeyOf(request, views);
        if (statement.IsRepeatable && await _cache.FindAsync(key, cancellationToken) is { } known)
        {
            return (known, true);
        }

        QueryJob job = await _planner.PlanAsync(statement, views, request.Parameters, cancellationToken);
        using QueryOutput output = await _core.Parts.Engine.QueryAsync(
            job with { MaxRows = TableLimits.PagedRows, MaxBytes = _pages.MaxBytes }, cancellationToken);
        ResultPiece page = await _pages.SplitAsync(output, request.Limit, cancellationToken);
        if (statement.IsRepeatable)
        {
            await _cache.PutAsync(key, page, _core.Time.GetElapsedTime(began), cancellationToken);
        }

        return (request.MaxAge > TimeSpan.Zero ? _cache.Put(ResultCache.KeyOf(request, []), page) : page, false);
    }
}
