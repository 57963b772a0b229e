using System.Text.Json.Nodes;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Storage;

namespace Cairn.Tables.IcebergRest;

/// <summary>Serves the catalog's requests about namespaces.</summary>
internal sealed class CatalogNamespaces(TableCore core)
{
    public async Task<CatalogAnswer> ListAsync(string? parent, TableAccess access, CancellationToken cancellationToken)
    {
        parent = string.IsNullOrEmpty(parent) ? "" : TableName.CheckNamespace(RequestFields.JoinLevels(parent));
        if (parent.Length > 0)
        {
            await LoadAsync(parent, access, cancellationToken);
        }

        IEnumerable<string> children =
            (await core.Namespaces.ListAsync(parent, access, cancellationToken)).Where(name => TableNamespaces.ParentOf(name) == parent);
        return new CatalogAnswer(200, JsonText.Encode(new { Namespaces = children.Select(name => name.Split('.')) }));
    }

    public async Task<CatalogAnswer> CreateAsync(JsonObject body, TableAccess access, CancellationToken cancellationToken)
    {
        string name = body.Namespace();
        access.DemandOnNamespace(TableAction.Create, name);
        Dictionary<string, string> properties = body.Pairs("properties").ToDictionary();
        await AllowNameAsync(TableName.CheckNamespace(name), cancellationToken);
        return await core.Namespaces.CreateAsync(name, properties, cancellationToken)
            ? Describe(name, properties)
            : throw TableNamespaces.Taken(name);
    }

    /// <summary>A caller sees a namespace if they may read it or anything in it.</summary>
    public async Task<CatalogAnswer> LoadAsync(string name, TableAccess access, CancellationToken cancellationToken)
    {
        name = TableName.CheckNamespace(name);
        if (!access.MayOnNamespace(TableAction.Read, name)
            && !(await core.Namespaces.ListAsync(name, access, cancellationToken)).Contains(name))
        {
            access.DemandOnNamespace(TableAction.Read, name);
        }

        return Describe(name, (await ReadAsync(name, cancellationToken)).Properties);
    }

    public async Task<CatalogAnswer> DropAsync(string name, CancellationToken cancellationToken) =>
        await core.Namespaces.DropAsync(name, cancellationToken) ? CatalogAnswer.Empty : throw TableNamespaces.NotFound(name);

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
        return await core.Store.PutAsync(TableNamespaces.KeyOf(name), content, PutCondition.Unchanged(etag), cancellationToken) is not null
            ? new CatalogAnswer(200, JsonText.Encode(new { Updated = updates.Keys, Removed = removals[true], Missing = removals[false] }))
            : throw new TableException(TableError.Conflict, "Another request changed the namespace at the same time. Try again.");
    }

    public async Task<(Dictionary<string, string> Properties, string? ETag)> ReadAsync(string name, CancellationToken cancellationToken) =>
        await core.Namespaces.FindAsync(name, cancellationToken) ?? throw TableNamespaces.NotFound(name);

    /// <summary>A node of an earlier release could list no tables beside one whose name needs quotes.</summary>
    public async Task AllowNameAsync(string name, CancellationToken cancellationToken)
    {
        if (!TableName.IsPlainName(name)
            && await core.Parts.AllowWiderTablesAsync("a namespace or table name of this form", cancellationToken) is { } obstacle)
        {
            throw TableException.Invalid(obstacle);
        }
    }

    /// <summary>Trino creates no table in a namespace without a location, although the catalog chooses each table's own.</summary>
    private CatalogAnswer Describe(string name, Dictionary<string, string> properties)
    {
        properties.TryAdd("location", core.Roots.AddressOf(StoreKeys.Tables.TrimEnd('/')));
        return new(200, JsonText.Encode(new { Namespace = name.Split('.'), Properties = properties }));
    }
}
