using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Queries;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Runs statements. A query sees every row that was acknowledged before it began, and needs no other node.</summary>
/// <remarks>Invariant: every method checks the permissions of its request, also for a result that is cached or stored.</remarks>
public sealed class TableQueries
{
    private readonly TableCore _core;
    private readonly QueryPlanner _planner;
    private readonly CommandRunner _commands;
    private readonly ResultPages _pages;
    private readonly ResultCache _cache;

    internal TableQueries(TableCore core, QueryPlanner planner, CommandRunner commands)
    {
        (_core, _planner, _commands) = (core, planner, commands);
        _pages = new ResultPages(core.Parts, core.Names, core.Nodes);
        _cache = new ResultCache(core.Parts);
    }

    /// <summary>Runs any statement and returns the first page of its result, or returns the page of a cursor.</summary>
    public async Task<QueryPage> QueryAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        if (request.Limit is < 1 or > TableLimits.PageRows)
        {
            throw TableException.Invalid($"The limit must be between 1 and {TableLimits.PageRows}. Use the cursor to get more rows.");
        }

        if (!string.IsNullOrEmpty(request.Cursor))
        {
            return await _pages.ReadAsync(request.Cursor, request.Limit, request.Access, cancellationToken);
        }

        if (StatementParser.Parse(request.Syntax) is { } command)
        {
            if (command is Command.Change { Returning: not null } returning)
            {
                return await new ReturningPages(_commands, _pages).RunAsync(returning, request, cancellationToken);
            }

            string kind = StatementParser.KindOf(request.Syntax);
            QueryPage outcome = await _commands.RunAsync(command, request, cancellationToken) is { } count
                ? new([new ResultColumn("count", "BIGINT")], [JsonText.Encode(new { Count = count })], null)
                : new([new ResultColumn("result", "VARCHAR")], [JsonText.Encode(new { Result = kind.ToUpperInvariant() })], null);
            return outcome with { Kind = kind, Tables = command is Command.Change change ? [change.Table.ToString()] : [] };
        }

        if (request.MaxAge > TimeSpan.Zero
            && _cache.Find(ResultCache.KeyOf(request, null), request.MaxAge) is { } old && old.CanBeReusedBy(request.Access))
        {
            return ToPage(old, isCached: true);
        }

        return await TableCore.PlanAsync(async () =>
            await SelectAsync(await TranslateAsync(request, cancellationToken), cancellationToken));
    }

    /// <summary>Runs any statement and returns its whole result.</summary>
    public async Task<StatementResult> ExecuteAsync(QueryRequest request, CancellationToken cancellationToken) =>
        await RunAsync(await QualifyAsync(request, cancellationToken), cancellationToken);

    /// <summary>Applies the request's search path to the table names in its text.</summary>
    public Task<QueryRequest> QualifyAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        if (TemporaryDefinition.Parse(request.Syntax) is { } temporary)
        {
            request = request with { Sql = temporary.Sql };
        }

        return new NameQualifier(_core, request).QualifyAsync(cancellationToken);
    }

    /// <summary>Lists the namespaces of the request's search path that exist.</summary>
    public Task<List<string>> ListPathAsync(QueryRequest request, CancellationToken cancellationToken) =>
        new NameQualifier(_core, request).ListPathAsync(cancellationToken);

    private async Task<StatementResult> RunAsync(QueryRequest request, CancellationToken cancellationToken) =>
        StatementParser.Parse(request.Syntax) is { } command
            ? new(StatementParser.KindOf(request.Syntax), await _commands.RunAsync(command, request, cancellationToken), null)
            : new(StatementParser.QueryKind, null, await ExportAsync(request, ResultFormat.JsonLines, cancellationToken));

    /// <summary>Runs a query and returns all its rows.</summary>
    public async Task<QueryOutput> ExportAsync(QueryRequest request, ResultFormat format, CancellationToken cancellationToken)
    {
        if (StatementParser.Parse(request.Syntax) is not null)
        {
            throw TableException.Invalid("Only a query has rows to export. Omit the format for this statement.");
        }

        return await TableCore.PlanAsync(async () =>
        {
            QueryRequest translated = await TranslateAsync(request, cancellationToken);
            ResolvedQuery query = await _planner.ResolveAsync(translated, cancellationToken);
            QueryJob job = await _planner.PlanAsync(query, request.Parameters, cancellationToken);
            QueryOutput output = await _core.Parts.Engine.QueryAsync(
                job with { Format = format, MaxBytes = request.MaxBytes }, cancellationToken);
            return output with { DemandReadableAsync = ResultScope.Of(query, request.Access).DemandReadableAsync };
        });
    }

    public Task<QueryEstimate> EstimateAsync(QueryRequest request, CancellationToken cancellationToken) =>
        WithPlanAsync(
            request,
            async job => job is null
                ? Estimate([], [])
                : Estimate((await _core.Parts.Engine.PruneAsync(job, cancellationToken)).Scans, job.Objects),
            cancellationToken);

    /// <summary>Finds the types of a statement's parameters and result, without running it or fetching data files.</summary>
    public async Task<StatementDescription> DescribeAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        request = await QualifyAsync(request, cancellationToken);

        // The warnings come when the statement runs.
        QueryShape shape = await WithPlanAsync(
            request with { Warn = static _ => { } },
            async job => job is null ? new QueryShape([], []) : await _core.Parts.Engine.DescribeAsync(job, cancellationToken),
            cancellationToken);
        string kind = StatementParser.KindOf(request.Syntax);
        IReadOnlyList<ResultColumn> columns = shape.Columns;
        if (kind != StatementParser.QueryKind)
        {
            columns = await new ReturningPlanner(_core, _planner).DescribeAsync(request, cancellationToken);
        }

        return new StatementDescription(kind, columns, shape.ParameterTypes);
    }

    /// <summary>Authorizes an INSERT and finds its columns, without looking at its rows.</summary>
    public async Task<InsertTarget> DescribeTargetAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        var insert = (Command.Insert)StatementParser.Parse((await QualifyAsync(request, cancellationToken)).Syntax)!;
        return await TableCore.PlanAsync(() => CommandRunner.WithSafeErrorsAsync(
            insert, request.Access, () => _commands.DescribeTargetAsync(insert, request, cancellationToken)));
    }

    public async Task<CatalogListing> ListAsync(TableAccess access, CancellationToken cancellationToken)
    {
        List<Relation> relations = await new CatalogReader(_core, access).ListAsync(_ => true, withColumns: true, cancellationToken);
        List<string> spaces = await _core.Namespaces.ListAsync(access, cancellationToken);

        // A namespace may have been dropped between the two listings.
        return new([.. spaces.Union(relations.Select(relation => relation.Name.Namespace)).Order(StringComparer.Ordinal)], relations)
        {
            Comments = await _core.Namespaces.ReadCommentsAsync(spaces, cancellationToken),
        };
    }

    private static QueryPage ToPage(ResultPiece piece, bool isCached) =>
        new(piece.Columns, piece.Rows, piece.Next) { IsCached = isCached, Tables = piece.Scope?.Tables ?? [] };

    private static QueryEstimate Estimate(IReadOnlyList<TableScan> scans, IReadOnlyList<ObjectScan> objects)
    {
        scans = [.. scans.Where(scan => !scan.HasHiddenRows)];
        DataFile[] files = [.. scans.SelectMany(scan => scan.Files).Select(scan => scan.File)];
        LogHeader[] log = [.. scans.SelectMany(scan => scan.Log).Select(item => item.Header)];
        long[] sizes = [.. objects.SelectMany(scan => scan.Objects).Select(item => item.SizeBytes)];
        return new QueryEstimate(
            files.Length + sizes.Length,
            files.Sum(file => file.SizeBytes) + log.Sum(header => (long)header.SizeBytes) + sizes.Sum(),
            files.Sum(file => file.Rows) + log.Sum(header => (long)header.Rows));
    }

    /// <summary>Plans a statement without changing anything. The plan is null for a statement that runs no query.</summary>
    private Task<T> WithPlanAsync<T>(QueryRequest request, Func<QueryJob?, Task<T>> use, CancellationToken cancellationToken) =>
        TableCore.PlanAsync(async () => StatementParser.Parse(request.Syntax) is { } command
            ? await CommandRunner.WithSafeErrorsAsync(command, request.Access, async () =>
                await use(await _commands.PreviewAsync(command, request, cancellationToken)))
            : await use(await _planner.PlanAsync(await TranslateAsync(request, cancellationToken), cancellationToken)));

    /// <summary>Replaces SHOW and DESCRIBE with their queries.</summary>
    private async Task<QueryRequest> TranslateAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        if (ShowStatement.Parse(request.Syntax) is not { } show)
        {
            return request;
        }

        if (show.Subject is { } name)
        {
            // information_schema would return no rows for a missing or forbidden table, but this statement has to fail.
            try
            {
                await _planner.ResolveAsync(request with { Sql = $"FROM {SqlText.Table(name)}" }, cancellationToken);
            }
            catch (TableException failure) when (failure.Error == TableError.NotFound && request.Dialect.IsPostgres
                && request.Syntax.Nodes is [{ Word: "show" }, { Word: not "columns" }, ..])
            {
                throw Refusals.Of(
                    $"SHOW {name.Table}", "It names no table and no parameter of SHOW ALL. Try current_setting.");
            }
        }

        return request with { Sql = show.Query };
    }

    private async Task<QueryPage> SelectAsync(QueryRequest request, CancellationToken cancellationToken)
    {
        long began = _core.Time.GetTimestamp();
        ResolvedQuery query = await _planner.ResolveAsync(request, cancellationToken);
        string? key = query.Statement.IsRepeatable ? ResultCache.KeyOf(request, query) : null;
        if (key is not null && await _cache.FindAsync(key, cancellationToken) is { } known && known.CanBeReusedBy(request.Access))
        {
            return ToPage(known, isCached: true);
        }

        QueryJob job = await _planner.PlanAsync(query, request.Parameters, cancellationToken);
        using QueryOutput output = await _core.Parts.Engine.QueryAsync(
            job with { MaxRows = TableLimits.PagedRows, MaxBytes = _pages.MaxBytes }, cancellationToken);
        ResultPiece page = await _pages.SplitAsync(output, request, ResultScope.Of(query, request.Access), cancellationToken);
        if (query.DependsOnCaller)
        {
            return ToPage(page, isCached: false) with { Tables = [] };
        }

        if (key is not null)
        {
            await _cache.PutAsync(key, page, _core.Time.GetElapsedTime(began), cancellationToken);
        }

        return ToPage(request.MaxAge > TimeSpan.Zero ? _cache.Put(ResultCache.KeyOf(request, null), page) : page, isCached: false);
    }
}
