using System.Buffers;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Cairn.Tables.Service;
using Cairn.Tables.Statements;
using Cairn.Tables.Syntax;
using Cairn.Tables.Transactions;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Contracts;
using Cairn.TablesApi.Metrics;

namespace Cairn.TablesApi.Calls;

/// <summary>Statements: a page, the whole result, or an estimate.</summary>
internal sealed class QueryCalls(TableService service, TableMetrics metrics, QueryCancellation cancellation)
{
    private const int MaxAgeSeconds = 86_400;

    public QueryCancellation Cancellation => cancellation;

    public async Task<Answers.Page> QueryAsync(Requests.Query query, Caller caller, CancellationToken cancellationToken)
    {
        List<string> warnings = [];
        QueryRequest request = Read(query, caller) with { Warn = warnings.Add };
        long start = Stopwatch.GetTimestamp();
        QueryPage? page = null;
        try
        {
            page = await cancellation.RunAsync(
                caller, query.QueryId, token => service.Queries.QueryAsync(request, token), cancellationToken);
            return new(Join(page.Rows), page.NextCursor is not null, page.NextCursor ?? "", page.Columns, page.IsCached)
            {
                Warnings = warnings.Count == 0 ? null : [.. warnings.Distinct()],
            };
        }
        finally
        {
            string? table = page?.Tables is [var first, ..] ? first : null;
            metrics.CountQuery(page?.Kind ?? "select", table, page?.IsCached, Stopwatch.GetElapsedTime(start));
        }
    }

    /// <summary>Runs a statement for its whole result. The caller disposes of it.</summary>
    public async Task<QueryOutput> ExportAsync(
        Requests.Query query, ResultFormat format, Caller caller, CancellationToken cancellationToken)
    {
        List<string> warnings = [];
        QueryRequest request = query.Limit is null && string.IsNullOrEmpty(query.Cursor)
            ? Read(query, caller) with { Warn = warnings.Add }
            : throw TableException.Invalid("This format does not support paging. Omit limit and cursor, and use LIMIT in the SQL.");
        long start = Stopwatch.GetTimestamp();
        bool? isCached = null;
        try
        {
            QueryOutput output = await cancellation.RunAsync(
                caller, query.QueryId, token => service.Queries.ExportAsync(request, format, token), cancellationToken);
            if (output.IsCut)
            {
                output.Dispose();
                throw new TableException(TableError.Stopped, "The result is too large for one response. Use WHERE to query it in parts.");
            }

            isCached = false;
            return output with { Warnings = [.. warnings.Distinct()] };
        }
        finally
        {
            metrics.CountQuery("export", table: null, isCached, Stopwatch.GetElapsedTime(start));
        }
    }

    public async Task<Answers.Estimate> EstimateAsync(Requests.Query query, Caller caller, CancellationToken cancellationToken)
    {
        QueryEstimate estimate = await service.Queries.EstimateAsync(Read(query, caller), cancellationToken);
        return new(true, estimate.Files, estimate.SizeBytes, estimate.Rows);
    }

    /// <summary>Runs any statement for its whole result. The caller disposes of it.</summary>
    public async Task<StatementResult> ExecuteAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        long start = Stopwatch.GetTimestamp();
        bool? isCached = null;
        try
        {
            Task<StatementResult> running =
                (request as SessionRequest)?.Session.ExecuteAsync(request, cancellationToken)
                ?? service.Queries.ExecuteAsync(request, cancellationToken);
            StatementResult result = await running;
            isCached = false;
            return result;
        }
        finally
        {
            metrics.CountQuery(StatementParser.KindOf(request.Syntax), table: null, isCached, Stopwatch.GetElapsedTime(start));
        }
    }

    public Task<StatementDescription> DescribeAsync(QueryRequest request, CancellationToken cancellationToken) =>
        QueriesOf(request).DescribeAsync(request, cancellationToken);

    public Task<QueryRequest> QualifyAsync(QueryRequest request, CancellationToken cancellationToken) =>
        QueriesOf(request).QualifyAsync(request, cancellationToken);

    public Task<List<string>> ListPathAsync(QueryRequest request, CancellationToken cancellationToken) =>
        QueriesOf(request).ListPathAsync(request, cancellationToken);

    public Task<CatalogListing> ListAsync(QueryRequest request, CancellationToken cancellationToken) =>
        QueriesOf(request).ListAsync(request.Access, cancellationToken);

    /// <summary>Returns the tables as the request's session sees them.</summary>
    public TableQueries QueriesOf(QueryRequest request) =>
        (request as SessionRequest)?.Session.Queries ?? service.Queries;

    private static QueryRequest Read(Requests.Query query, Caller caller)
    {
        string? cursor = string.IsNullOrEmpty(query.Cursor) ? null : query.Cursor;
        return new QueryRequest(cursor is null ? Given.Text(query.Sql, "sql") : "", caller.Access)
        {
            Cursor = cursor,
            Limit = query.Limit switch
            {
                null or 0 => 100,
                > 0 and <= RowCalls.MaxRows => query.Limit.Value,
                _ => throw TableException.Invalid($"The limit must be between 1 and {RowCalls.MaxRows}. Follow next_cursor for more rows."),
            },
            Parameters = query.Params?.Any(value => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array) == true
                ? throw TableException.Invalid("Each item of params must be a string, a number, true, false or null.")
                : query.Params ?? [],
            MaxAge = query.MaxAgeSeconds is >= 0 and <= MaxAgeSeconds
                ? TimeSpan.FromSeconds(query.MaxAgeSeconds)
                : throw TableException.Invalid($"max_age_seconds is 0 to {MaxAgeSeconds}."),
        };
    }

    private static string Join(IReadOnlyList<ReadOnlyMemory<byte>> rows)
    {
        ArrayBufferWriter<byte> text = new(rows.Sum(row => row.Length + 1) + 2);
        text.Write("["u8);
        for (int index = 0; index < rows.Count; index++)
        {
            text.Write(index == 0 ? ""u8 : ","u8);
            text.Write(rows[index].Span);
        }

        text.Write("]"u8);
        return Encoding.UTF8.GetString(text.WrittenSpan);
    }
}
