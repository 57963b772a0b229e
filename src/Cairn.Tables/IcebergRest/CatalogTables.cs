using System.Text.Json.Nodes;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Folding;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>The catalog's operations on tables. A commit is refused unless Cairn can read its result.</summary>
internal sealed class CatalogTables(TableCore core, Folder folder, CatalogNamespaces namespaces)
{
    public async Task<CatalogAnswer> ListAsync(string space, TableAccess access, CancellationToken cancellationToken)
    {
        await namespaces.LoadAsync(space, access, cancellationToken);
        List<TableState> tables =
            await core.Names.ListAsync(TableName.CheckNamespace(space), name => access.May(TableAction.Read, name), cancellationToken);
        return new CatalogAnswer(200, JsonText.Encode(
            new { Identifiers = tables.Select(table => new { Namespace = new[] { table.Name.Namespace }, Name = table.Name.Table }) }));
    }

    public async Task<CatalogAnswer> LoadAsync(TableName name, CatalogRequest request, CancellationToken cancellationToken)
    {
        request.Access.Demand(TableAction.Read, name);
        TableState table = await core.Names.ReadAsync(name, cancellationToken);
        return Describe(table, await CatalogAccess.VendAsync(request, name, table.Metadata));
    }

    public async Task<CatalogAnswer> LoadCredentialsAsync(TableName name, CatalogRequest request, CancellationToken cancellationToken)
    {
        request.Access.Demand(TableAction.Read, name);
        TableMetadata metadata = (await core.Names.ReadAsync(name, cancellationToken)).Metadata;
        JsonObject credentials = await CatalogAccess.VendAsync(request, name, metadata);
        JsonArray entries = credentials.Count == 0 ? [] : new(new JsonObject { ["prefix"] = metadata.Location, ["config"] = credentials });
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
        CatalogUpdates.SetProperties(edit, body.Pairs("properties")!);
        JsonObject credentials = await CatalogAccess.VendAsync(request, name, edit.Preview());
        if ((bool?)body["stage-create"] != true)
        {
            return Describe(await CreateAsync(name, id, edit, cancellationToken), credentials);
        }

        // The engine now writes its files, and in a new store only a write of ours creates their bucket.
        await core.Store.PutAsync(StoreKeys.Results + id, ReadOnlyMemory<byte>.Empty, PutCondition.None, cancellationToken);
        await core.Store.DeleteAsync(StoreKeys.Results + id, cancellationToken);
        return await core.Names.FindAsync(name, cancellationToken) is null
            ? Describe(null, edit.Finish(null), credentials)
            : throw Exists(name);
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
            ? await folder.FoldAllAsync(name, cancellationToken)
            : await core.Names.ReadAsync(name, cancellationToken);
        return Describe(await core.Roots.CommitAsync(table.Id, ChangeAsync, cancellationToken) ?? table);

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            MetadataEdit edit = state.IsCalled(name) ? core.Roots.Edit(state) : throw TableNames.NotFound(name);
            CatalogUpdates.Require(edit, body);
            CatalogUpdates.Apply(edit, body, isNew: false);
            await ValidateAsync(state, edit.Preview(), cancellationToken);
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
        static TableName NameOf(JsonNode identifier) => TableName.Of(identifier.Namespace(), identifier.Text("name"));
        (TableName from, TableName to) = (NameOf(body.Field("source")), NameOf(body.Field("destination")));

        // Permissions follow names, so without Read a caller could move a table to a name that they may read.
        access.Demand(TableAction.Read, from);
        access.Demand(TableAction.Drop, from);
        access.Demand(TableAction.Create, to);
        TableState table = await core.Names.ReadAsync(from, cancellationToken);
        await namespaces.ReadAsync(to.Namespace, cancellationToken);
        await namespaces.AllowNameAsync(to.Table, cancellationToken);
        return await core.Names.NameAsync(table.Id, to, renamedFrom: from, cancellationToken) ? CatalogAnswer.Empty : throw Exists(to);
    }

    private static IEnumerable<(int Id, string Name)> NestedFields(JsonNode? type, string parent) => type is not JsonObject nested ? [] :
    [
        .. nested.Items("fields").SelectMany(field =>
            NestedFields(field["type"], $"{field["id"]}").Prepend(((int)field.Field("id"), $"{parent}.{field.Text("name")}"))),
        .. NestedFields(nested["element"], parent), .. NestedFields(nested["key"], $"{parent} key"),
            .. NestedFields(nested["value"], parent),
    ];

    private static TableException Exists(TableName name) => new(TableError.Exists, $"The table {name} already exists.");

    private static CatalogAnswer Describe(string? location, TableMetadata metadata, JsonObject config) => CatalogAnswer.Of(new JsonObject
    {
        ["metadata-location"] = location,
        ["metadata"] = JsonNode.Parse(metadata.Json),
        ["config"] = config,
    });

    private CatalogAnswer Describe(TableState state, JsonObject? config = null) =>
        Describe(core.Roots.AddressOf(state.Root.Metadata), state.Metadata, config ?? []);

    private async Task<TableState> CreateAsync(TableName name, string id, MetadataEdit edit, CancellationToken cancellationToken)
    {
        await ValidateAsync(null, edit.Preview(), cancellationToken);
        await namespaces.AllowNameAsync(name.Namespace, cancellationToken);
        await namespaces.AllowNameAsync(name.Table, cancellationToken);
        return await core.Names.FindAsync(name, cancellationToken) is null
            && await core.Names.CreateAsync(name, id, edit, cancellationToken) is var holder && holder.Id == id
                ? holder
                : throw Exists(name);
    }

    private async Task ValidateAsync(TableState? before, TableMetadata after, CancellationToken cancellationToken)
    {
        if (after.Columns.Count is 0 or > TableLimits.Columns + 1
            || after.Columns.DistinctBy(column => column.Name, StringComparer.OrdinalIgnoreCase).Count() < after.Columns.Count)
        {
            throw TableException.Invalid($"A table must have 1 to {TableLimits.Columns} columns with unique names, ignoring case.");
        }

        if (before is { IsManaged: true } && !(after.IsPartitionedByDay
            && after.Columns.Where(column => column.IsRequired).ToHashSet()
                .SetEquals(before.Metadata.Columns.Where(column => column.IsRequired))
            && after.Columns.Except(before.Metadata.Columns).All(SchemaPlan.CanBeWritten)))
        {
            throw TableException.Invalid(
                "Cairn writes to this table, so the table must keep the columns id and timestamp, keep its NOT NULL columns, and stay "
                + "partitioned by day. All other columns must be optional, have lowercase names and use types that Cairn can write.");
        }

        if (before is { IsManaged: true } && before.Metadata.Schemas.Keys.Except(after.Schemas.Keys).Any())
        {
            throw TableException.Invalid(
                "Schemas cannot be removed from this table. Cairn writes to the table and needs the earlier schemas for rows that are not "
                + "flushed yet.");
        }

        // A node of an earlier release matches the fields of a structure by name, and would read old files wrongly.
        (int Id, string Name)[] nested =
            [.. after.Schemas.Values.SelectMany(columns => columns).Where(column => column.Type.StartsWith('{'))
            .SelectMany(column => NestedFields(JsonNode.Parse(column.Type), $"{column.Id}")).Distinct()];
        if (nested.DistinctBy(field => field.Id).DistinctBy(field => field.Name).Count() < nested.Length
            && await core.Parts.AllowWiderTablesAsync("a nested field that was renamed", cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }

        foreach (string location in after.MoreLocations.Except(before?.Metadata.MoreLocations ?? []))
        {
            await TableFiles.ClaimAsync(core.Parts, after, location, cancellationToken);
        }

        try
        {
            foreach (Snapshot snapshot in after.Snapshots.Where(snapshot => before?.Metadata.FindSnapshot(snapshot.Id) is null))
            {
                SnapshotFiles files = await core.Snapshots.ReadAsync(after, snapshot, cancellationToken);
                if (before is { Settings.HasUniqueIds: true } && snapshot.Operation != "replace"
                    && files.Live.Any(entry => entry is { Status: EntryStatus.Added, File.IsDeletes: false }
                        && entry.SnapshotId == snapshot.Id))
                {
                    throw TableException.Invalid(
                        "Other engines cannot add rows to a table with unique_id, because they could create duplicate IDs. Write "
                        + "rows through Cairn's API. Other engines can read the table, compact it and write position deletes.");
                }
            }
        }
        catch (Exception failure) when (failure is FileGoneException or TableException { Error: TableError.Damaged })
        {
            throw TableException.Invalid(failure.Message);
        }
    }
}
