using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Inventory;
using Cairn.Tables.Log;
using Cairn.Tables.ObjectQueries;
using Cairn.Tables.Parsing;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Checks the caller's permission for every name that one query reads, and finds the tables and views of those names.</summary>
/// <remarks>
/// Invariants: a permission is checked before its name is looked up, so a refusal does not reveal whether the name exists. A view is
/// read with the caller's own permissions, and a refusal names only what the caller wrote.
/// Concurrency: an instance resolves one query.
/// </remarks>
/// <param name="core">The catalog.</param>
/// <param name="planner">Checks the text of views.</param>
/// <param name="request">The caller's permissions and parameters.</param>
/// <param name="target">The table that the statement changes, if any. All references to that table see this state.</param>
internal sealed class NameResolver(TableCore core, QueryPlanner planner, QueryRequest request, TableView? target = null)
{
    private const int MaxNames = 64;

    private readonly List<(TableReference Reference, TableView Table)> _tables = [];
    private readonly List<TableReference> _listings = [];
    private readonly List<InventoryReference> _inventories = [];
    private readonly List<NamedQuery> _views = [];
    private readonly List<ObjectScan> _objects = [];
    private readonly ObjectFinder _finder = new(request.Access);
    private readonly OrderedDictionary<TableName, TableView?> _found = [];

    // The views that are being expanded, the outermost first.
    private readonly List<TableName> _path = [];
    private HashSet<string>? _columns = [];
    private bool _isRepeatable = true;

    public async Task<ResolvedQuery> ResolveAsync(Statement statement, CancellationToken cancellationToken)
    {
        statement = statement.In(request.Dialect);
        await VisitAsync(statement, cancellationToken);
        List<TableName> reads = [.. _found.Keys];
        foreach (TableReference listing in TableReference.Combine(_listings))
        {
            (string sql, IEnumerable<TableName> shown) = await InformationSchema.ReadAsync(
                core, listing.Name, FileFilter.Bind(listing.Conditions, request.Parameters), request.Access, cancellationToken);
            _views.Insert(0, new NamedQuery(listing.View, sql));
            reads.AddRange(shown);
        }

        bool dependsOnCaller = _listings.Count + _objects.Count + _inventories.Count > 0;
        Statement resolved = statement with
        {
            Tables = TableReference.Combine(_tables.Select(pair => pair.Reference)),
            Views = _views,
            Columns = _columns?.ToArray(),
            IsRepeatable = _isRepeatable && !dependsOnCaller,
            Inventories = [.. _inventories.Distinct()],
        };
        TableView[] tables = [.. _tables.DistinctBy(pair => pair.Reference.View).Select(pair => pair.Table)];
        return new ResolvedQuery(resolved, tables, [.. reads.Distinct()])
        {
            Objects = _objects,
            BucketReads = _finder.Reads,
            Warn = request.Warn,
            DependsOnCaller = dependsOnCaller,
            Inventories = await TableCore.PlanAsync(() =>
                InventoryPlan.ResolveAsync(core.Inventories, resolved, request.Access, core.Time.GetUtcNow(), cancellationToken)),
        };
    }

    private async Task VisitAsync(Statement statement, CancellationToken cancellationToken)
    {
        _isRepeatable &= statement.IsRepeatable;
        _listings.AddRange(statement.Tables.Where(table => table.IsListing));
        TableReference[] references = [.. statement.Tables.Where(table => !table.IsListing)];
        if (request.Bulk is { } bulk && _path.Count == 0 && references.FirstOrDefault(BulkSource.IsNamedBy) is { } rows)
        {
            _isRepeatable = false;
            _views.Add(new NamedQuery(rows.View, bulk.Sql));
            references = [.. references.Where(table => table != rows)];
        }

        TableName[] fresh = [.. references.Select(Authorize).Except(_found.Keys)];
        int scans = references.Concat(_tables.Select(pair => pair.Reference)).DistinctBy(table => table.View).Count();
        if (Math.Max(scans, _found.Count + fresh.Length) > MaxNames)
        {
            throw TableException.LimitExceeded(
                $"A statement can read at most {MaxNames} tables and views.");
        }

        List<TableView?> tables = await StoreCalls.MapAsync(fresh, name => FindTableAsync(name, cancellationToken));
        foreach ((TableName name, TableView? table) in fresh.Zip(tables))
        {
            _found[name] = table;
        }

        foreach (TableReference reference in references)
        {
            TableName name = TableName.Parse(reference.Name);
            if (_found[name] is { } table)
            {
                _tables.Add((reference, table));
                AddColumns(statement.Columns);
            }
            else if (!_views.Any(view => view.View == reference.View))
            {
                await ExpandViewAsync(name, reference, cancellationToken);
            }
        }

        if (statement.Inventories.Count > 0)
        {
            _inventories.AddRange(statement.Inventories);
            AddColumns(statement.Columns);
        }

        foreach (ObjectReference reference in statement.Objects)
        {
            AddColumns(statement.Columns);
            if (!_objects.Any(scan => scan.Reference.View == reference.View))
            {
                _objects.Add(await FindObjectsAsync(reference, cancellationToken));
            }
        }
    }

    private async Task<TableView?> FindTableAsync(TableName name, CancellationToken cancellationToken)
    {
        if (name == target?.State.Name)
        {
            return target;
        }

        if (core.Drafts is { } drafts)
        {
            await drafts.PinAsync(core.Names, name, cancellationToken);
        }

        TableView? table = await core.Log.FindAsync(name, cancellationToken);

        // Under PostgreSQL's lock, even a client's own copy is safe.
        if (table is not null && request.Copied is { } copied && (target is not null || copied.Locked.Contains(name)))
        {
            copied.Add(table);
        }

        return table;
    }

    private async Task<ObjectScan> FindObjectsAsync(ObjectReference reference, CancellationToken cancellationToken)
    {
        if (_objects.Count == MaxNames)
        {
            throw TableException.LimitExceeded(
                $"A statement can read objects in at most {MaxNames} places. Use a glob or a list of addresses.");
        }

        // SQL converts an IN list of mixed kinds to a common type, which may change how its values compare.
        ColumnCondition[][] filters = [.. reference.Filters.Select(filter => FileFilter.Bind(filter, request.Parameters).ToArray())
            .Where(filter => filter.All(condition => condition.Kind == filter[0].Kind))];
        try
        {
            return await _finder.FindAsync(reference with { Filters = filters }, cancellationToken);
        }
        catch (TableException failure) when (_path.Count > 0 && failure.Error == TableError.Forbidden)
        {
            throw new TableException(TableError.Forbidden, $"You do not have permission to read all the objects that the view {_path[0]} "
                + "uses. Sign in as a user of the store whose policy allows it.");
        }
    }

    private TableName Authorize(TableReference reference)
    {
        TableName name = TableName.Parse(reference.Name);
        if (_path.Count > 0 && !request.Access.May(TableAction.Read, name))
        {
            throw new TableException(TableError.Forbidden, $"You do not have permission to read all the tables that the view {_path[0]} "
                + "uses. Ask for a policy that allows it.");
        }

        request.Access.Demand(TableAction.Read, name);
        return reference.IsTarget && name != target?.State.Name ? throw TableName.TooManyParts() : name;
    }

    private void AddColumns(IReadOnlyList<string>? columns)
    {
        if (columns is null)
        {
            _columns = null;
        }
        else
        {
            _columns?.UnionWith(columns);
        }
    }

    private async Task ExpandViewAsync(TableName name, TableReference reference, CancellationToken cancellationToken)
    {
        if (_path.Contains(name))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidObjectDefinition,
                $"The view {name} refers to itself. Replace or drop it.");
        }

        ViewMetadata view = await core.Names.FindViewAsync(name, cancellationToken) ?? throw TableNames.NotFound(name);
        if (reference is not { Snapshot: null, Time: null, Ref: null })
        {
            throw TableException.Invalid(
                SqlCondition.WrongObjectType,
                $"AT applies only to tables, and {name} is a view. Put the AT clause into the view's query.");
        }

        ParsedSql query =
            await ViewBody.KeepNamesAsync(view, view.RequireSql(name), core.Parts.Engine, cancellationToken);
        Statement body = (await planner.InspectAsync(query, cancellationToken)).In(view.Meaning);
        _path.Add(name);
        await VisitAsync(body, cancellationToken);
        _path.Remove(name);

        string Select(string sql) => ViewBody.Select(view, sql);
        _views.Add(new NamedQuery(reference.View, Select(body.Sql))
        {
            Traits = body.Traits,
            Terms = body.Terms,
            Original = view.Meaning.IsPostgres ? new DialectText(Select(body.Source ?? body.Sql), view.Meaning) : null,
        });
    }
}
