using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Queries;

/// <summary>Turns a statement that changes rows into a job for the engine.</summary>
internal sealed class ChangePlanner(TableCore core, QueryPlanner planner)
{
    /// <summary>Whether planning may run a query for <see cref="MergePruning"/>. The target's log must then be empty.</summary>
    public bool PrunesMerges { get; init; }

    /// <summary>If the target has rows in its log, the job can be described and estimated, but not run.</summary>
    public async Task<ChangeJob> PlanAsync(
        Command.Change change, TableView target, QueryRequest request, CancellationToken cancellationToken)
    {
        TableState state = target.State.RequireManaged();
        TargetTable table = new(state, await core.Log.ReadColumnsAsync(target, cancellationToken), change.Alias, request.Parameters);
        CheckRestart(change, table, request);
        ReturningJob? returning = await new ReturningPlanner(core, planner)
            .PlanAsync(change, table, request, cancellationToken);
        ChangeQuery query = change switch
        {
            Command.Insert insert =>
                ChangeQuery.Of(
                    table.Prepare(insert), table, await ListSelectedAsync(insert, request, cancellationToken)),
            Command.Update update => ChangeQuery.Of(update, table, returning?.Carried ?? []),
            Command.Merge merge => ChangeQuery.Of(merge, table),
            _ => ChangeQuery.Of((Command.Delete)change, table, returning?.Carried ?? []),
        };
        MergePruning? pruning = PrunesMerges && query.Merge is not null
            ? await MergePruning.FindAsync(core, planner, query.Merge, (target, table), request, cancellationToken)
            : null;
        string sql = pruning is null ? query.Sql : ChangeQuery.Of(query.Merge!, table, pruning.Guard).Sql;
        Statement statement = await planner.InspectAsync(sql, cancellationToken);
        bool checksIds = table.Key.Count > 0 && (query.AddsRows || AssignsKey(query.Merge ?? change, table));
        if (checksIds)
        {
            // This reference makes the caller need the permission to read, because a duplicate key reveals that a row exists.
            statement = statement with { Tables = [.. statement.Tables, TableReference.TargetOf(state.Name)] };
        }

        ResolvedQuery resolved = await new NameResolver(core, planner, request, target).ResolveAsync(statement, cancellationToken);
        QueryJob job = await planner.PlanAsync(resolved, request.Parameters, cancellationToken);
        job = pruning?.Apply(job) ?? job;
        return new ChangeJob(job, state.Target, query.Kind, table.Columns)
        {
            IsTrial = request.Bulk is { IsTrial: true },
            ChecksUniqueIds = checksIds,
            FindHolders = checksIds ? await core.Keys.FindSearchAsync(job.TargetScan, cancellationToken) : null,
            Returning = returning,
            IdRules = query.SuppliesIds ? state.Settings : null,
            Timestamp = query.OmitsTimestamp && !state.Outline.IsExact ? core.Time.GetUtcNow() : null,
        };
    }

    /// <summary>A counter never decreases, because concurrent writers may already hold its numbers.</summary>
    private static void CheckRestart(Command.Change change, TargetTable table, QueryRequest request)
    {
        if (change is not Command.Delete { RestartsSerials: true }
            || !table.Columns.Any(column => column.Rules.LastSerial > 0))
        {
            return;
        }

        const string Remedy = "To count from 1, drop the table and create it again.";
        if (request.Dialect.HasPostgresSemantics)
        {
            throw Refusals.Of("RESTART IDENTITY for a SERIAL column that has been used", $"{Refusals.Omit} {Remedy}");
        }

        request.Warn($"RESTART IDENTITY has no effect. {Remedy}");
    }

    private static bool AssignsKey(Command.Change change, TargetTable table)
    {
        IEnumerable<IReadOnlyList<string>> assigned = change switch
        {
            Command.Update update => [update.Columns],
            Command.Merge merge =>
                merge.Clauses.Where(clause => clause.Action == ChangeKind.Update).Select(clause => clause.Columns!),
            _ => [],
        };
        return assigned.SelectMany(table.MatchUpdated).Intersect(table.Key).Any();
    }

    private async Task<string[]?> ListSelectedAsync(Command.Insert insert, QueryRequest request, CancellationToken cancellationToken)
    {
        if (insert.Query is null)
        {
            return null;
        }

        if (insert.With is not null)
        {
            string select = $"{insert.With} SELECT * FROM ({insert.Query}) AS {ChangeQuery.Source}";
            return [.. (await PartialQuery.DescribeAsync(planner, select, request, cancellationToken))
                .Select(column => column.Name)];
        }

        QueryShape shape = await planner.DescribeAsync(request with { Sql = insert.Query }, cancellationToken);
        return [.. shape.Columns.Select(column => column.Name)];
    }
}
