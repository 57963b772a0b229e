using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Stores namespaces. A namespace exists if it was created, if it holds a table or view, or if it is the default one.</summary>
internal sealed class TableNamespaces(TableEnvironment parts, TableNames names)
{
    public static TableException NotFound(string name) => new(TableError.NotFound, $"There is no namespace {name}.");

    public static TableException Taken(string name) => new(TableError.Exists, $"The namespace {name} already exists.");

    public static string KeyOf(string name) => StoreKeys.Namespaces + TableName.CheckNamespace(name);

    /// <summary>Lists the namespaces that the caller may read, and those that hold something that the caller may read.</summary>
    public async Task<List<string>> ListAsync(TableAccess access, CancellationToken cancellationToken)
    {
        List<ListedObject> created = await parts.Store.ListAllAsync(StoreKeys.Namespaces, cancellationToken);
        List<TableName> members = await names.ListNamesAsync(null, cancellationToken);
        return [.. created.Select(item => item.Key[StoreKeys.Namespaces.Length..])
            .Append(TableName.DefaultNamespace)
            .Union(members.Select(name => name.Namespace))
            .Where(space => access.MayOnNamespace(TableAction.Read, space))
            .Union(members.Where(name => access.May(TableAction.Read, name)).Select(name => name.Namespace))
            .Order(StringComparer.Ordinal)];
    }

    /// <summary>The ETag is null for a namespace that exists without having been created.</summary>
    public async Task<(Dictionary<string, string> Properties, string? ETag)?> FindAsync(string name, CancellationToken cancellationToken)
    {
        if (await parts.Store.ReadAsync(KeyOf(name), cancellationToken) is { } stored)
        {
            return (JsonText.Decode<Dictionary<string, string>>(stored.Content, $"The namespace {name}"), stored.ETag);
        }

        bool exists = TableName.CheckNamespace(name) == TableName.DefaultNamespace || await HasMembersAsync(name, cancellationToken);
        return exists ? ([], null) : null;
    }

    /// <returns>False if the namespace already exists.</returns>
    public async Task<bool> CreateAsync(string name, Dictionary<string, string> properties, CancellationToken cancellationToken) =>
        await FindAsync(name, cancellationToken) is null
        && await parts.Store.PutAsync(KeyOf(name), JsonText.Encode(properties), PutCondition.Absent, cancellationToken) is not null;

    /// <returns>False if there is no such namespace.</returns>
    public async Task<bool> DropAsync(string name, CancellationToken cancellationToken)
    {
        if (await FindAsync(name, cancellationToken) is null)
        {
            return false;
        }

        if (await HasMembersAsync(name, cancellationToken))
        {
            throw new TableException(TableError.Conflict, $"The namespace {name} still has tables or views. Drop them first.");
        }

        await parts.Store.DeleteAsync(KeyOf(name), cancellationToken);
        return true;
    }

    private async Task<bool> HasMembersAsync(string space, CancellationToken cancellationToken)
    {
        foreach (TableName name in await names.ListNamesAsync(TableName.CheckNamespace(space), cancellationToken))
        {
            try
            {
                if (await names.IsTakenAsync(name, cancellationToken))
                {
                    return true;
                }
            }
            catch (TableException failure) when (failure.Error == TableError.Damaged)
            {
                // The message names a table that the caller may not be allowed to see.
                return true;
            }
        }

        return false;
    }
}
