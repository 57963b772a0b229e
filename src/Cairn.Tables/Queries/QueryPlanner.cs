using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Finds the files and log objects that a statement reads.</summary>
internal sealed class QueryPlanner(TableCore core)
{
    private const long CacheBytes = 8 << 20;
    private const int MaxTables = 64;

    private readonly LruCache<Statement> _statements = new(core.Parts.Memory.ScaleCache(CacheBytes));

    public async Task<Statement> InspectAsync(string sql, CancellationToken cancellationToken)
    {
        if (string.IsNullOrWhiteSpace(sql) || sql.Length > TableLimits.StatementLength)
        {
            throw TableException.Invalid(
                $"A statement must have 1 to {TableLimits.StatementLength} characters. Example: SELECT * FROM events.");
        }

        Statement statement = _statements.Find(sql)
            ?? _statements.Put(sql, await core.Parts.Engine.InspectAsync(sql, cancellationToken), 4L * sql.Length);
        return statement.Tables.Count <= MaxTables
            ? statement
            : throw TableException.Invalid($"A statement can read at most {MaxTables} tables.");
    }

    public Task<List<TableView>> ReadViewsAsync(Statement statement, CancellationToken cancellationToken) =>
        StoreCalls.MapAsync(statement.Tables, table => core.Log.ReadAsync(TableName.Parse(table.Name), cancellationToken));

    public async Task<QueryJob> PlanAsync(
        Statement statement, IReadOnlyList<TableView> views, IReadOnlyList<JsonElement> parameters, CancellationToken cancellationToken) =>
        new(statement, await StoreCalls.MapAsync(statement.Tables.Zip(views), async pair =>
        {
            (TableReference table, TableView view) = pair;
            TableMetadata metadata = view.State.Metadata;
            Snapshot? past = FindPast(table, metadata);
            List<LogObject> log = past is null ? await core.Log.LoadAsync(view.Unfolded, cancellationToken) : [];
            IReadOnlyList<Column> columns = past?.SchemaId is { } schema && metadata.Schemas.TryGetValue(schema, out var former)
                ? former
                : SchemaPlan.Extend(metadata, [.. log.OrderBy(item => item.Written)]);
            SnapshotFiles files = await core.Snapshots.ReadAsync(metadata, past ?? metadata.Current, cancellationToken);
            ColumnCondition[] conditions = [.. FileFilter.Bind(table.Conditions, parameters)];
            IReadOnlyList<ScanFile> chosen = FileFilter.Apply(files.Scans, columns, conditions);
            return new TableScan(
                view.State.Id, columns, chosen, log.ConvertAll(item => item.NamedAsIn(metadata)), view.State.Settings.HasUniqueIds)
            {
                Conditions = conditions,
            };
        }), parameters);

    private static Snapshot? FindPast(TableReference table, TableMetadata metadata) => table is { Snapshot: null, Time: null }
        ? null
        : (table.Snapshot is { } id ? metadata.FindSnapshot(id) : metadata.FindSnapshot(table.Time!.Value))
            ?? throw TableException.Invalid(
                $"The table {table.Name} has no such snapshot. List its snapshots with GET /api/v1/tables/{table.Name}.");
}
