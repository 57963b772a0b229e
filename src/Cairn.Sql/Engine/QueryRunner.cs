using System.Diagnostics;
using Cairn.Sql.Execution;
using Cairn.Sql.Files;
using Cairn.Sql.ObjectQueries;
using Cairn.Sql.Pool;
using Cairn.Sql.Safety;
using Cairn.Sql.Scans;
using Cairn.Sql.Values;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Engine;

/// <summary>Prepares the files and the views of a query, and then has a worker run it.</summary>
internal sealed class QueryRunner(FileCache cache, ObjectViews objects, WorkerPool readers)
{
    private readonly PlanPruning _plans = new();

    public delegate Task<T> Work<T>(WorkerProcess worker, QueryJob bound, CancellationToken stop);

    public static async Task<QueryShape> ReadShapeAsync(WorkerProcess worker, QueryJob job, CancellationToken stop)
    {
        WorkerAnswer shape = await worker.CallAsync(new(WorkerAction.Describe, job.Statement.Sql) { Parameters = job.Parameters }, stop);
        return new QueryShape(shape.Columns, shape.ParameterTypes);
    }

    /// <param name="job">The query.</param>
    /// <param name="limit">For fetching and running together.</param>
    /// <param name="isPlanned">Whether its plan may choose the files. The work must then only read, because it may be repeated.</param>
    /// <param name="work">Runs the query, once the worker has its views.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async Task<T> RunAsync<T>(QueryJob job, TimeSpan limit, bool isPlanned, Work<T> work, CancellationToken cancellationToken)
        where T : class
    {
        long began = Stopwatch.GetTimestamp();
        using FileLease files = new(cache);
        try
        {
            job = await FetchAsync(stop => PruneIdsAsync(job, files, stop));
            if (isPlanned && _plans.IsWorthwhile(job)
                && await UseWorkerAsync((worker, stop) => TryPlannedAsync(worker, files, job, work, stop)) is { } result)
            {
                return result;
            }

            QueryJob fetched = await FetchAsync(stop => PrepareFilesAsync(job, files, limit, stop));
            return await UseWorkerAsync(async (worker, stop) =>
            {
                QueryJob bound = await BindAsync(worker, files, fetched, stop);
                try
                {
                    return await work(worker, bound, stop);
                }
                catch (TableException failure) when (DeletedRows.MayHaveCaused(failure, fetched))
                {
                    return await work(worker, await BindAsync(worker, files, fetched with { RemovesDeletedRowsFirst = true }, stop), stop);
                }
            });
        }
        catch (Exception failure) when (job.Objects.Count > 0 && ObjectErrors.Translate(failure, job.Objects, files) is { } translated)
        {
            throw translated;
        }
        catch (TableException failure) when (failure.Position is not null && job.Statement.Edits is { } edits)
        {
            throw edits.Relocate(failure);
        }

        Task<TResult> UseWorkerAsync<TResult>(Func<WorkerProcess, CancellationToken, Task<TResult>> use) =>
            readers.RunAsync(limit, Stopwatch.GetElapsedTime(began), use, cancellationToken);

        Task<QueryJob> FetchAsync(Func<CancellationToken, Task<QueryJob>> fetch) =>
            FetchInTimeAsync(fetch, limit, Stopwatch.GetElapsedTime(began), cancellationToken);
    }

    /// <summary>Returns the job without the files that its plan rules out now.</summary>
    public async Task<QueryJob> PruneAsync(QueryJob job, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            return _plans.IsWorthwhile(job)
                ? await readers.RunAsync(limit, (worker, stop) => PlanAsync(worker, job, stop), cancellationToken)
                : job;
        }
        catch (TableException failure) when (failure.Error == TableError.Invalid)
        {
            return job;
        }
    }

    private static async Task<QueryJob> FetchInTimeAsync(
        Func<CancellationToken, Task<QueryJob>> fetch, TimeSpan limit, TimeSpan spent, CancellationToken cancellationToken)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        stop.CancelAfter(spent < limit ? limit - spent : TimeSpan.Zero);
        try
        {
            return await fetch(stop.Token);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TableException(TableError.Stopped, $"The statement was stopped after {limit.TotalSeconds:0.#} s while fetching "
                + "files. The fetched files stay cached. Run the statement again, narrow it down, "
                + "or raise the node's query timeout (--tables-query-seconds).");
        }
    }

    /// <summary>Defines the views of a job, and returns the job to run. Without files, the views read empty stand-ins.</summary>
    private static async Task<QueryJob> BindAsync(WorkerProcess worker, FileLease? files, QueryJob job, CancellationToken stop)
    {
        await (files is null ? Task.CompletedTask : worker.OpenAsync(files, stop));
        await worker.Optimizers.ApplyAsync(job, stop);
        worker.Views.Translations.SetTables(job);
        await worker.Views.DefineAsync(job, files, stop);
        return await BindNumbersAsync(worker, await MakeExactAsync(worker, files, job, stop), stop);
    }

    /// <summary>A translation has exact literals already, but the views that it reads may have DuckDB's dialect.</summary>
    private static async Task<QueryJob> MakeExactAsync(
        WorkerProcess worker, FileLease? files, QueryJob job, CancellationToken stop)
    {
        QueryJob translated = await worker.Views.Translations.TranslateAsync(job, stop);
        if (translated.Statement.Translated is null)
        {
            return await new ExactValues(worker, files, job, stop).RepairAsync();
        }

        if (job.Statement.Views.Count > job.Objects.Count)
        {
            QueryJob onlyViews = job with { Statement = job.Statement with { Sql = "SELECT 1" }, Parameters = [] };
            await new ExactValues(worker, files, onlyViews, stop).RepairAsync();
        }

        return translated;
    }

    private static async Task<QueryJob> BindNumbersAsync(WorkerProcess worker, QueryJob job, CancellationToken stop)
    {
        QueryJob bound = await ExactNumbers.BindAsync(job, sample => ReadShapeAsync(worker, sample, stop));
        await new EditCheck(job.Statement.Sql, worker.ReadTextAsync).DemandSafeAsync(bound.Statement.Sql, stop);
        return bound;
    }

    private async Task<QueryJob> PlanAsync(WorkerProcess worker, QueryJob job, CancellationToken stop)
    {
        QueryJob bound = await BindAsync(worker, files: null, job with { Warn = static _ => { } }, stop);
        return await _plans.PruneAsync(worker, job, bound.Statement.Sql, stop);
    }

    /// <returns>Null if the query is invalid. An error ends the transaction, so only a run without one can tell the cause.</returns>
    private async Task<T?> TryPlannedAsync<T>(WorkerProcess worker, FileLease files, QueryJob job, Work<T> work, CancellationToken stop)
        where T : class
    {
        List<string> warnings = [];
        try
        {
            T result = await worker.Views.InTransactionAsync(
                async () =>
                {
                    QueryJob pruned = await PlanAsync(worker, job, stop) with { Warn = warnings.Add };
                    await files.PrepareAsync(pruned.Scans, stop);
                    NanosecondWarnings.Send(pruned, pruned.Scans, files);
                    return await work(worker, await BindAsync(worker, files, pruned, stop), stop);
                },
                stop);
            warnings.ForEach(job.Warn);
            return result;
        }
        catch (TableException failure) when (failure.Error == TableError.Invalid)
        {
            return null;
        }
    }

    private static async Task<QueryJob> PruneIdsAsync(QueryJob job, FileLease files, CancellationToken stop)
    {
        List<TableScan> scans = [];
        foreach (TableScan scan in job.Scans)
        {
            scans.Add(await new IdPruning(files).PruneAsync(scan, stop));
        }

        return job with { Scans = scans };
    }

    /// <summary>Fetches the footers of the tables' files, and what the job reads of objects. No worker waits for that.</summary>
    private async Task<QueryJob> PrepareFilesAsync(QueryJob job, FileLease files, TimeSpan limit, CancellationToken stop)
    {
        await files.PrepareAsync(job.Scans, stop);
        NanosecondWarnings.Send(job, job.Scans, files);
        List<NamedQuery> views = await objects.FetchAsync(
            job, files, (sql, token) => readers.RunAsync(limit, (worker, end) => worker.ReadTextAsync(sql, end), token), stop);
        return job with { Statement = job.Statement with { Views = [.. views, .. job.Statement.Views] } };
    }
}
