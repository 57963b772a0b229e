using System.Text.Json;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Finds the files and log objects that a statement reads.</summary>
internal sealed class QueryPlanner(TableCore core)
{
    // A generated SELECT is longer than the statement that it comes from, and its syntax tree is held in memory.
    private const int MaxGeneratedLength = 10 * TableLimits.StatementLength;

    private readonly LruCache<Statement> _statements = core.Statements;

    public async Task<Statement> InspectAsync(ParsedSql sql, CancellationToken cancellationToken)
    {
        if (sql.Text.Length > MaxGeneratedLength)
        {
            throw TableException.LimitExceeded(
                "The statement has too many values or clauses. Split it into several statements.");
        }

        if (_statements.Find(sql.Text) is { } known)
        {
            return known;
        }

        Statement statement = await core.Parts.Engine.InspectAsync(sql, cancellationToken);
        return _statements.Put(sql.Text, statement, sql.SizeBytes);
    }

    public async Task<ResolvedQuery> ResolveAsync(QueryRequest query, CancellationToken cancellationToken)
    {
        Statement statement = await InspectAsync(query.Syntax, cancellationToken);
        ResolvedQuery resolved = await new NameResolver(core, this, query).ResolveAsync(statement, cancellationToken);
        AddedColumns.WarnOfStar(resolved, statement, query);
        return resolved;
    }

    public Task<QueryShape> DescribeAsync(QueryRequest query, CancellationToken cancellationToken) => TableCore.PlanAsync(async () =>
        await core.Parts.Engine.DescribeAsync(await PlanAsync(query, cancellationToken), cancellationToken));

    public async Task<QueryJob> PlanAsync(QueryRequest query, CancellationToken cancellationToken) =>
        await PlanAsync(await ResolveAsync(query, cancellationToken), query.Parameters, cancellationToken);

    public async Task<QueryJob> PlanAsync(
        ResolvedQuery query, IReadOnlyList<JsonElement> parameters, CancellationToken cancellationToken)
    {
        List<TableScan> scans = await StoreCalls.MapAsync(query.Statement.Tables.Zip(query.Tables), async pair =>
        {
            (TableReference table, TableView view) = pair;
            TableMetadata metadata = view.State.Metadata;
            Snapshot? past = FindPast(table, metadata);
            List<LogObject> log = past is null ? await core.Log.LoadAsync(view.Unfolded, cancellationToken) : [];

            // A branch has the table's current schema. A tag has the schema of its snapshot.
            int? pastSchema = table.Ref is not null && metadata.Branches.Contains(table.Ref) ? null : past?.SchemaId;
            IReadOnlyList<Column> columns = pastSchema is { } schema && metadata.Schemas.TryGetValue(schema, out var former)
                ? former
                : SchemaPlan.Extend(metadata, [.. log.OrderBy(item => item.Written)]);
            SnapshotFiles files = await core.Snapshots.ReadAsync(metadata, past ?? metadata.Current, cancellationToken);
            files = files.With(past is null ? view.State.Draft?.Files ?? [] : []);

            // Equal JSON or CHAR values can have different texts, so the bounds of a file say nothing about them.
            bool ComparesText(ColumnCondition condition) => condition.FindColumn(columns)?.Rules is not { } rules
                || (rules.Type != ColumnRules.Json && (rules.FindWidth() is null || !condition.Value.EndsWith(' ')));
            ColumnCondition[] conditions = [.. FileFilter.Bind(table.Conditions, parameters).Where(ComparesText)];
            IReadOnlyList<ScanFile> chosen = FileFilter.Apply(files.Scans, columns, conditions);
            TableScan scan = new(
                view.State.Id, columns, chosen, log.ConvertAll(item => item.NamedAsIn(metadata)), view.State.Settings.HasUniqueIds)
            {
                Conditions = conditions,
            };
            return await core.Keys.PlanAsync(scan, cancellationToken);
        });
        return query.Inventories.AddTo(
            new QueryJob(query.Statement, scans, parameters) { Objects = query.Objects, Warn = query.Warn });
    }

    private static Snapshot? FindPast(TableReference table, TableMetadata metadata)
    {
        if (table.Ref is { } name && name != TableMetadata.MainBranch)
        {
            return (metadata.Refs.TryGetValue(name, out long head) ? metadata.FindSnapshot(head) : null)
                ?? throw TableException.Invalid(
                    SqlCondition.UndefinedObject,
                    $"The table {table.Name} has no branch or tag '{name}'. These names are case-sensitive.");
        }

        if (table is { Snapshot: null, Time: null })
        {
            return null;
        }

        // The history does not record the removal of the main branch, so its last entry would bring back the removed rows.
        if (metadata is { Current: null, History.Count: > 0 } && table.Time?.ToUnixTimeMilliseconds() >= metadata.UpdatedMs)
        {
            return null;
        }

        return (table.Snapshot is { } id ? metadata.FindSnapshot(id) : metadata.FindSnapshot(table.Time!.Value))
            ?? throw TableException.Invalid(
                SqlCondition.UndefinedObject,
                $"The table {table.Name} has no such snapshot. List its snapshots with GET /api/v1/tables/{table.Name}.");
    }
}
