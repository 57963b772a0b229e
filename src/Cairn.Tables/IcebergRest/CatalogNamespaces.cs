using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Namespaces of one level. One exists if it was made, if it has a table, or if it is the default one.</summary>
internal sealed class CatalogNamespaces(TableCore core)
{
    public async Task<CatalogAnswer> ListAsync(string? parent, TableAccess access, CancellationToken cancellationToken)
    {
        IEnumerable<string> names = [];
        if (string.IsNullOrEmpty(parent))
        {
            names = (await core.Store.ListAllAsync(StoreKeys.Namespaces, cancellationToken))
                .Concat(await core.Store.ListAllAsync(StoreKeys.Names, cancellationToken))
                .Where(item => item.SizeBytes > 0)
                .Select(item => item.Key.Split('/')[2..])
                .Append([TableName.DefaultNamespace])
                .Where(path => access.MayOnNamespace(TableAction.Read, path[0])
                    || (path is [var space, var table] && access.May(TableAction.Read, TableName.Of(space, table))))
                .Select(path => path[0]);
        }
        else
        {
            await LoadAsync(parent, access, cancellationToken);
        }

        JsonNode[] all = [.. names.Distinct().Order(StringComparer.Ordinal).Select(name => new JsonArray(name))];
        return CatalogAnswer.Of(new JsonObject { ["namespaces"] = new JsonArray(all) });
    }

    public async Task<CatalogAnswer> CreateAsync(JsonObject body, TableAccess access, CancellationToken cancellationToken)
    {
        string name = body.Namespace();
        access.DemandOnNamespace(TableAction.Create, name);
        Dictionary<string, string> properties = body.Pairs("properties").ToDictionary();
        await AllowNameAsync(TableName.CheckNamespace(name), cancellationToken);
        return await FindAsync(name, cancellationToken) is null
            && await core.Store.PutAsync(KeyOf(name), JsonText.Encode(properties), PutCondition.Absent, cancellationToken) is not null
                ? Describe(name, properties)
                : throw new TableException(TableError.Exists, $"The namespace {name} already exists.");
    }

    /// <summary>A caller sees a namespace if they may read it or one of its tables.</summary>
    public async Task<CatalogAnswer> LoadAsync(string name, TableAccess access, CancellationToken cancellationToken)
    {
        name = TableName.CheckNamespace(name);
        if (!access.MayOnNamespace(TableAction.Read, name)
            && await core.Names.ListAsync(name, table => access.May(TableAction.Read, table), cancellationToken) is [])
        {
            access.DemandOnNamespace(TableAction.Read, name);
        }

        return Describe(name, (await ReadAsync(name, cancellationToken)).Properties);
    }

    public async Task<CatalogAnswer> DropAsync(string name, CancellationToken cancellationToken)
    {
        await ReadAsync(name, cancellationToken);
        if (await HasTablesAsync(name, cancellationToken))
        {
            throw new TableException(TableError.Conflict, $"The namespace {name} still has tables. Drop them first.");
        }

        await core.Store.DeleteAsync(KeyOf(name), cancellationToken);
        return CatalogAnswer.Empty;
    }

    public async Task<CatalogAnswer> ChangeAsync(string name, JsonObject body, CancellationToken cancellationToken)
    {
        (Dictionary<string, string> properties, string? etag) = await ReadAsync(name, cancellationToken);
        Dictionary<string, string> updates = body.Pairs("updates").ToDictionary();
        ILookup<bool, string> removals = body.Items("removals").Select(key => (string)key!).ToLookup(properties.Remove);
        if (removals.SelectMany(keys => keys).Any(updates.ContainsKey))
        {
            return CatalogAnswer.Error(422, "UnprocessableEntityException", "A property cannot be both set and removed.");
        }

        byte[] content = JsonText.Encode(updates.UnionBy(properties, pair => pair.Key).ToDictionary());
        return await core.Store.PutAsync(KeyOf(name), content, PutCondition.Unchanged(etag), cancellationToken) is not null
            ? new CatalogAnswer(200, JsonText.Encode(new { Updated = updates.Keys, Removed = removals[true], Missing = removals[false] }))
            : throw new TableException(TableError.Conflict, "Another request changed the namespace at the same time. Try again.");
    }

    public async Task<(Dictionary<string, string> Properties, string? ETag)> ReadAsync(string name, CancellationToken cancellationToken) =>
        await FindAsync(name, cancellationToken) ?? throw new TableException(TableError.NotFound, $"There is no namespace {name}.");

    /// <summary>A node of an earlier release could list no tables beside one whose name needs quotes.</summary>
    public async Task AllowNameAsync(string name, CancellationToken cancellationToken)
    {
        if (!TableName.IsPlainName(name)
            && await core.Parts.AllowWiderTablesAsync("a namespace or table name of this form", cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }
    }

    private static string KeyOf(string name) => StoreKeys.Namespaces + TableName.CheckNamespace(name);

    /// <summary>Trino creates no table in a namespace without a location, although the catalog chooses each table's own.</summary>
    private CatalogAnswer Describe(string name, Dictionary<string, string> properties)
    {
        properties.TryAdd("location", core.Roots.AddressOf(StoreKeys.Tables.TrimEnd('/')));
        return new(200, JsonText.Encode(new { Namespace = new[] { name }, Properties = properties }));
    }

    private async Task<(Dictionary<string, string> Properties, string? ETag)?> FindAsync(
        string name, CancellationToken cancellationToken) =>
        await core.Store.ReadAsync(KeyOf(name), cancellationToken) is { } stored
            ? (JsonText.Decode<Dictionary<string, string>>(stored.Content, $"The namespace {name}"), stored.ETag)
            : TableName.CheckNamespace(name) == TableName.DefaultNamespace || await HasTablesAsync(name, cancellationToken)
                ? ([], null)
                : null;

    private async Task<bool> HasTablesAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return (await core.Names.ListAsync(TableName.CheckNamespace(name), _ => true, cancellationToken)).Count > 0;
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged)
        {
            // The message names a table that the caller may not be allowed to see.
            return true;
        }
    }
}
