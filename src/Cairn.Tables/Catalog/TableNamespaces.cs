using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Stores namespaces. A namespace exists if it was created, if it contains anything, or if it is the default one.</summary>
internal sealed class TableNamespaces(TableEnvironment parts, TableNames names)
{
    public static TableException NotFound(string name) =>
        new(TableError.NotFound, $"There is no namespace {name}.") { Condition = SqlCondition.UndefinedSchema };

    public static TableException Taken(string name) => new(TableError.Exists, $"The namespace {name} already exists.");

    /// <summary>Returns an empty string for a top-level namespace.</summary>
    public static string ParentOf(string name) => name[..Math.Max(0, name.LastIndexOf('.'))];

    public static string KeyOf(string name) => StoreKeys.Namespaces + TableName.CheckNamespace(name);

    /// <summary>Lists the namespaces that the caller may read, and those that hold something that the caller may read.</summary>
    public Task<List<string>> ListAsync(TableAccess access, CancellationToken cancellationToken) =>
        ListAsync("", access, cancellationToken);

    /// <summary>The same list, but it is complete only for the namespaces whose names begin with the prefix.</summary>
    public async Task<List<string>> ListAsync(string prefix, TableAccess access, CancellationToken cancellationToken)
    {
        List<ListedObject> created = await parts.Store.ListAllAsync(StoreKeys.Namespaces + prefix, cancellationToken);
        List<TableName> members = await names.ListByPrefixAsync(prefix, cancellationToken);
        return [.. created.Select(item => item.Key[StoreKeys.Namespaces.Length..])
            .Append(TableName.DefaultNamespace)
            .Union(members.Select(name => name.Namespace))
            .SelectMany(WithAncestors)
            .Where(space => access.MayOnNamespace(TableAction.Read, space))
            .Union(members.Where(name => access.May(TableAction.Read, name)).Select(name => name.Namespace))
            .SelectMany(WithAncestors)
            .Distinct()
            .Order(StringComparer.Ordinal)];
    }

    /// <summary>The ETag is null for a namespace that exists without having been created.</summary>
    public async Task<(Dictionary<string, string> Properties, string? ETag)?> FindAsync(string name, CancellationToken cancellationToken)
    {
        if (await parts.Store.ReadAsync(KeyOf(name), cancellationToken) is { } stored)
        {
            return (Decode(stored, name), stored.ETag);
        }

        bool exists = TableName.CheckNamespace(name) == TableName.DefaultNamespace || await HasMembersAsync(name, cancellationToken);
        return exists ? ([], null) : null;
    }

    /// <summary>Returns the comments of those namespaces that have one.</summary>
    public async Task<Dictionary<string, string>> ReadCommentsAsync(
        IReadOnlyList<string> spaces, CancellationToken cancellationToken)
    {
        List<string?> comments = await StoreCalls.MapAsync(spaces, FindCommentAsync);
        return spaces.Zip(comments).Where(pair => pair.Second is not null)
            .ToDictionary(pair => pair.First, pair => pair.Second!);

        async Task<string?> FindCommentAsync(string name)
        {
            try
            {
                StoredObject? stored = await parts.Store.ReadAsync(StoreKeys.Namespaces + name, cancellationToken);
                return stored is null ? null : Decode(stored, name).GetValueOrDefault(Comments.Property);
            }
            catch (TableException failure) when (failure.Error == TableError.Damaged)
            {
                // One damaged namespace must not hide the rest of the catalog.
                return null;
            }
        }
    }

    /// <returns>False if the namespace already exists.</returns>
    public async Task<bool> CreateAsync(string name, Dictionary<string, string> properties, CancellationToken cancellationToken)
    {
        await names.AllowNamespaceAsync(name, cancellationToken);
        return await FindAsync(name, cancellationToken) is null
            && await parts.Store.PutAsync(KeyOf(name), JsonText.Encode(properties), PutCondition.Absent, cancellationToken) is not null;
    }

    /// <returns>False if there is no such namespace.</returns>
    public async Task<bool> DropAsync(string name, CancellationToken cancellationToken)
    {
        if (await FindAsync(name, cancellationToken) is null)
        {
            return false;
        }

        if (await HasMembersAsync(name, cancellationToken))
        {
            throw new TableException(
                TableError.Conflict, $"The namespace {name} still has tables, views or namespaces. Drop them first.")
            {
                Condition = SqlCondition.DependentObjects,
            };
        }

        await parts.Store.DeleteAsync(KeyOf(name), cancellationToken);
        return true;
    }

    private static Dictionary<string, string> Decode(StoredObject stored, string name) =>
        JsonText.Decode<Dictionary<string, string>>(stored.Content, $"The namespace {name}");

    private static IEnumerable<string> WithAncestors(string name) => name.Length == 0 ? [] : WithAncestors(ParentOf(name)).Append(name);

    private async Task<bool> HasMembersAsync(string space, CancellationToken cancellationToken)
    {
        space = TableName.CheckNamespace(space);
        if ((await parts.Store.ListAsync($"{KeyOf(space)}.", "", cancellationToken)).Objects.Count > 0)
        {
            return true;
        }

        List<TableName> candidates = await names.ListByPrefixAsync(space, cancellationToken);
        foreach (TableName name in candidates.Where(name => WithAncestors(name.Namespace).Contains(space)))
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
