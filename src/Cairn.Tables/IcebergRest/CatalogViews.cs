using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Cairn.Tables.Statements;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Serves the catalog's requests about views. These are the views of SQL, with the same checks and permissions.</summary>
internal sealed class CatalogViews(TableCore core, QueryPlanner planner, CatalogNamespaces namespaces, TableAccess access)
{
    // Every query of a view reads its metadata.
    private const int MaxBytes = 2 << 20;

    private readonly CatalogReader _reader = new(core, access);

    public async Task<CatalogAnswer> ListAsync(string space, CancellationToken cancellationToken)
    {
        await namespaces.LoadAsync(space, access, cancellationToken);
        space = TableName.CheckNamespace(space);
        List<Relation> relations = await _reader.ListAsync(name => name.Namespace == space, withColumns: false, cancellationToken);
        return CatalogAnswer.Listing(relations.Where(relation => relation.ViewSql is not null).Select(view => view.Name));
    }

    public async Task<CatalogAnswer> LoadAsync(TableName name, CancellationToken cancellationToken) =>
        Describe(name, (await ReadAsync(name, cancellationToken)).Content);

    public async Task<CatalogAnswer> CreateAsync(string space, JsonObject body, CancellationToken cancellationToken)
    {
        TableName name = TableName.Of(space, body.Text("name"));
        access.Demand(TableAction.Create, name);
        await namespaces.ReadAsync(space, cancellationToken);
        ViewEdit edit = core.Names.BeginView();
        ViewUpdates.Create(edit, body);
        byte[] metadata = await FinishAsync(name, edit, cancellationToken);
        return await core.Names.PutViewAsync(name, metadata, replaces: false, cancellationToken)
            ? Describe(name, metadata)
            : throw TableNames.Taken(name);
    }

    public async Task<CatalogAnswer> CommitAsync(TableName name, JsonObject body, CancellationToken cancellationToken)
    {
        access.Demand(TableAction.Create, name);
        access.Demand(TableAction.Alter, name);
        StoredObject file = await ReadAsync(name, cancellationToken);
        ViewEdit edit = new(JsonNode.Parse(file.Content)!.AsObject(), core.Time.GetUtcNow());
        ViewUpdates.Commit(edit, body);
        byte[] metadata = await FinishAsync(name, edit, cancellationToken);
        return await core.Names.TryReplaceViewAsync(name, file, metadata, cancellationToken)
            ? Describe(name, metadata)
            : throw new TableException(TableError.Conflict, $"Another request changed the view {name}. Reload it and retry.");
    }

    public async Task<CatalogAnswer> DropAsync(TableName name, CancellationToken cancellationToken)
    {
        access.Demand(TableAction.Drop, name);
        return await core.Names.DropViewAsync(name, cancellationToken) ? CatalogAnswer.Empty : throw NotFound(name);
    }

    public async Task<CatalogAnswer> RenameAsync(JsonObject body, CancellationToken cancellationToken)
    {
        (TableName from, TableName to) = CatalogAccess.DemandRename(access, body);
        StoredObject file = await ReadAsync(from, cancellationToken);
        await namespaces.ReadAsync(to.Namespace, cancellationToken);
        await namespaces.AllowNameAsync(to.Table, cancellationToken);
        await ViewRename.RunAsync(core, from, file, to, readers: null, cancellationToken);
        return CatalogAnswer.Empty;
    }

    private static TableException NotFound(TableName name) => new(TableError.NotFound, $"There is no view {name}.");

    private CatalogAnswer Describe(TableName name, byte[] metadata) => CatalogAnswer.Of(new JsonObject
    {
        ["metadata-location"] = core.Roots.AddressOf(name.Key),
        ["metadata"] = JsonNode.Parse(metadata),
        ["config"] = new JsonObject(),
    });

    private async Task<StoredObject> ReadAsync(TableName name, CancellationToken cancellationToken)
    {
        access.Demand(TableAction.Read, name);
        StoredObject file = await core.Names.FindViewFileAsync(name, cancellationToken) ?? throw NotFound(name);
        ViewMetadata view = ViewMetadata.Decode(file.Content, name);
        if (!await new ViewVisibility(core, access).MaySeeAsync(view, cancellationToken))
        {
            throw new TableException(
                TableError.Forbidden,
                $"You do not have permission to read all that the view {name} uses. Ask for a policy that allows it.");
        }

        return file;
    }

    private async Task<byte[]> FinishAsync(TableName name, ViewEdit edit, CancellationToken cancellationToken)
    {
        ColumnDeclaration[] declared = [.. ViewUpdates.ReadColumns(edit.Schema)
            .Select(column => new ColumnDeclaration(column.Name, CatalogReader.Describe(column).Type))];
        ViewMetadata view = new("", declared, []);
        if (ViewEdit.FindSql(edit.Version) is { } sql)
        {
            QueryRequest query = new(sql, access) { Dialect = ViewEdit.FindDialect(edit.Version) };
            view = await DefineAsync(name, query, cancellationToken);
            if (!view.Columns.Select(column => column.Name).SequenceEqual(declared.Select(column => column.Name)))
            {
                throw TableException.Invalid("The duckdb query must return the columns of the view's schema, with the same names.");
            }

            // Cairn resolves every unqualified name in the default namespace.
            if (edit.Version.Items("default-namespace").Select(level => $"{level}").ToArray() is not ([] or [TableName.DefaultNamespace])
                && view.Reads.Any(read => read.Namespace == TableName.DefaultNamespace))
            {
                throw TableException.Invalid("Set default-namespace to [\"default\"], and qualify the tables of other namespaces.");
            }
        }

        view.WriteProperties(edit);
        byte[] metadata = edit.Finish();
        if (metadata.Length > MaxBytes)
        {
            throw TableException.Invalid($"The metadata of a view must not exceed {MaxBytes >> 20} MiB. Create a smaller view.");
        }

        await core.Parts.RequireFullCatalogAsync("a view of another engine", cancellationToken);
        return metadata;
    }

    private async Task<ViewMetadata> DefineAsync(TableName name, QueryRequest query, CancellationToken cancellationToken)
    {
        try
        {
            return await new ViewCreation(core, planner).DefineAsync(name, query, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.NotFound)
        {
            // The status 404 would mean that the view or its namespace is missing.
            throw TableException.Invalid($"The duckdb query cannot run. Check that its tables are qualified. {failure.Message}");
        }
    }
}
