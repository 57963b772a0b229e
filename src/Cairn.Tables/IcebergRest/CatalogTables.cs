using System.Text.Json.Nodes;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>The catalog's operations on tables. A commit is refused unless Cairn can read its result.</summary>
internal sealed class CatalogTables(TableCore core, Flusher flusher, CatalogNamespaces namespaces)
{
    private readonly CommitValidation _validation = new(core);

    public async Task<CatalogAnswer> ListAsync(string space, TableAccess access, CancellationToken cancellationToken)
    {
        await namespaces.LoadAsync(space, access, cancellationToken);
        List<TableState> tables =
            await core.Names.ListAsync(TableName.CheckNamespace(space), name => access.May(TableAction.Read, name), cancellationToken);
        return CatalogAnswer.Listing(tables.Select(table => table.Name));
    }

    public async Task<CatalogAnswer> LoadAsync(TableName name, CatalogRequest request, CancellationToken cancellationToken)
    {
        request.Access.Demand(TableAction.Read, name);
        TableState table = await core.Names.ReadAsync(name, cancellationToken);
        JsonObject credentials = await VendAsync(request, name, table.Id, table.Metadata, cancellationToken);
        return Describe(table, CatalogAccess.AddRenewal(credentials, name));
    }

    public async Task<CatalogAnswer> LoadCredentialsAsync(TableName name, CatalogRequest request, CancellationToken cancellationToken)
    {
        request.Access.Demand(TableAction.Read, name);
        TableState table = await core.Names.ReadAsync(name, cancellationToken);
        TableMetadata metadata = table.Metadata;
        JsonObject credentials = await VendAsync(request, name, table.Id, metadata, cancellationToken);

        // Clients choose credentials by this prefix, so it must cover all locations. It grants nothing.
        string prefix = metadata.MoreLocations.Count == 0 ? metadata.Location : core.Roots.AddressOf("");
        JsonArray entries = credentials.Count == 0 ? [] : new(new JsonObject { ["prefix"] = prefix, ["config"] = credentials });
        return CatalogAnswer.Of(new JsonObject { ["storage-credentials"] = entries });
    }

    /// <summary>The catalog chooses the location, whatever the request asks for.</summary>
    public async Task<CatalogAnswer> CreateAsync(string space, JsonObject body, CatalogRequest request, CancellationToken cancellationToken)
    {
        TableName name = TableName.Of(space, body.Text("name"));
        request.Access.Demand(TableAction.Create, name);
        await namespaces.ReadAsync(space, cancellationToken);
        string id = core.Parts.NewId();
        MetadataEdit edit = core.Roots.Begin(id);
        edit["current-schema-id"] = edit.AddSchema(body.Copy("schema"));
        edit.AddPartitionSpec(body["partition-spec"] is null ? [] : body.Copy("partition-spec"));
        edit["default-sort-order-id"] = edit.AddSortOrder(body["write-order"] is null ? [] : body.Copy("write-order"));
        edit["format-version"] = body.Pairs("properties").Contains(("format-version", "1")) ? 1 : 2;
        CatalogUpdates.SetProperties(edit, body.Pairs("properties")!);
        JsonObject credentials = await VendAsync(request, name, id, edit.Preview(), cancellationToken);
        if ((bool?)body["stage-create"] != true)
        {
            TableState table = await CreateAsync(name, id, edit, cancellationToken);
            return Describe(table, CatalogAccess.AddRenewal(credentials, name));
        }

        // The engine now writes its files, and in a new store only a write of ours creates their bucket.
        await core.Store.PutAsync(StoreKeys.Results + id, ReadOnlyMemory<byte>.Empty, PutCondition.None, cancellationToken);
        await core.Store.DeleteAsync(StoreKeys.Results + id, cancellationToken);
        return !await core.Names.IsTakenAsync(name, cancellationToken)
            ? Describe(null, edit.Finish(null), credentials)
            : throw Exists(name);
    }

    public async Task<CatalogAnswer> RegisterAsync(
        string space, JsonObject body, CatalogRequest request, CancellationToken cancellationToken)
    {
        TableName name = TableName.Of(space, body.Text("name"));
        foreach (TableAction action in (TableAction[])[TableAction.Create, TableAction.Write, TableAction.Read])
        {
            request.Access.Demand(action, name);
        }

        if ((bool?)body["overwrite"] == true)
        {
            throw TableException.Invalid("Registering with overwrite is not supported. Drop the table first.");
        }

        await namespaces.ReadAsync(space, cancellationToken);
        await namespaces.AllowNameAsync(name.Table, cancellationToken);
        await new TableRegistration(core, request.Access).RunAsync(name, body.Text("metadata-location"), cancellationToken);
        return await LoadAsync(name, request, cancellationToken);
    }

    public async Task<CatalogAnswer> CommitAsync(TableName name, JsonObject body, TableAccess access, CancellationToken cancellationToken)
    {
        bool isNew = body.Items("requirements").Any(requirement => requirement.Text("type") == "assert-create");
        CatalogAccess.DemandCommit(access, name, body, isNew);
        if (isNew)
        {
            // The second half of a staged creation. The engine has written its files to the location that the first half gave it.
            string location = body.Items("updates").FirstOrDefault(update => update.Text("action") == "set-location").Text("location");
            string id = Guid.ParseExact(location.TrimEnd('/').Split('/')[^1], "D").ToString();
            if (await core.Store.ReadAsync(StoreKeys.Roots + id, cancellationToken) is not null)
            {
                // Validation would read the files of that table, and its errors could describe them.
                throw new TableException(TableError.Exists, "The location belongs to an existing table.");
            }

            MetadataEdit edit = core.Roots.Begin(id);
            CatalogUpdates.Apply(edit, body, isNew: true);
            return Describe(await CreateAsync(name, id, edit, cancellationToken));
        }

        // The log names columns and not their ids, so its rows have to be in files before a name changes.
        TableState table = body.Items("updates").Any(update => update.Text("action") == "set-current-schema")
            ? await flusher.FlushAllAsync(name, cancellationToken)
            : await core.Names.ReadAsync(name, cancellationToken);
        return Describe(await core.Roots.CommitAsync(table.Id, ChangeAsync, cancellationToken) ?? table);

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            MetadataEdit edit = state.IsCalled(name) ? core.Roots.Edit(state) : throw TableNames.NotFound(name);
            CatalogUpdates.Require(edit, body);
            CatalogUpdates.Apply(edit, body, isNew: false);
            TableMetadata after = edit.Preview();
            CatalogAccess.DemandMaintenanceChange(access, state, after);
            foreach (string location in after.MoreLocations.Except(state.Metadata.MoreLocations))
            {
                await TableFiles.ClaimAsync(core.Parts, after, location, cancellationToken);
            }

            await _validation.RunAsync(state, after, cancellationToken);
            return edit;
        }
    }

    public async Task<CatalogAnswer> DropAsync(TableName name, CatalogRequest request, CancellationToken cancellationToken)
    {
        request.Access.Demand(TableAction.Drop, name);
        bool purges = "true".Equals(request.Query.GetValueOrDefault("purgeRequested"), StringComparison.OrdinalIgnoreCase);
        TableState table = await core.Names.ReadAsync(name, cancellationToken);

        // Trino asks for a purge with every DROP TABLE. Files that a backup may need stay until the backups have expired.
        bool mayBeRestored = table.IsManaged || table.Metadata.Refs.Keys.Any(BackupName.IsTag);
        await core.Names.DropAsync(name, purges && !mayBeRestored, cancellationToken);
        return CatalogAnswer.Empty;
    }

    public async Task<CatalogAnswer> RenameAsync(JsonObject body, TableAccess access, CancellationToken cancellationToken)
    {
        (TableName from, TableName to) = CatalogAccess.DemandRename(access, body);
        TableState table = await core.Names.ReadAsync(from, cancellationToken);
        await namespaces.ReadAsync(to.Namespace, cancellationToken);
        await namespaces.AllowNameAsync(to.Table, cancellationToken);
        return await core.Names.RenameAsync(table, to, readers: null, cancellationToken) ? CatalogAnswer.Empty : throw Exists(to);
    }

    private static TableException Exists(TableName name) => new(TableError.Exists, $"The table {name} already exists.");

    private static CatalogAnswer Describe(string? location, TableMetadata metadata, JsonObject config) => CatalogAnswer.Of(new JsonObject
    {
        ["metadata-location"] = location,
        ["metadata"] = JsonNode.Parse(metadata.Json),
        ["config"] = config,
    });

    private CatalogAnswer Describe(TableState state, JsonObject? config = null) =>
        Describe(core.Roots.AddressOf(state.Root.Metadata), state.Metadata, config ?? []);

    private Task<JsonObject> VendAsync(
        CatalogRequest request, TableName name, string id, TableMetadata table, CancellationToken cancellationToken) =>
        CatalogAccess.VendAsync(
            request, name, id, table, () => VendedLocations.ChooseAsync(table, core.Snapshots, cancellationToken));

    private async Task<TableState> CreateAsync(TableName name, string id, MetadataEdit edit, CancellationToken cancellationToken)
    {
        await _validation.RunAsync(null, edit.Preview(), cancellationToken);
        await namespaces.AllowNameAsync(name.Namespace, cancellationToken);
        await namespaces.AllowNameAsync(name.Table, cancellationToken);
        return await core.Names.FindAsync(name, cancellationToken) is null
            && await core.Names.CreateAsync(name, id, edit, cancellationToken) is var holder && holder.Id == id
                ? holder
                : throw Exists(name);
    }
}
