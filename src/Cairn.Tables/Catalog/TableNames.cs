using System.Text;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Catalog;

/// <summary>Finds, makes, renames and drops tables by name.</summary>
/// <remarks>
/// Invariant: a name counts only while its object points to a table whose metadata has that name. So a drop or a rename takes effect
/// with one commit, and at most one table has a name.
/// Concurrency: whoever gives a table a name reads the table, writes the name's object, and then commits on what it has read.
/// Whoever takes over an object that points to a table of another name first commits to that table, which defeats such a commit.
/// </remarks>
internal partial class TableNames(TableEnvironment parts, TableRoots roots)
{
    private const long CacheBytes = 4 << 20;
    private const int Tries = 20;

    private readonly LruCache<string> _ids = new(parts.Memory.ScaleCache(CacheBytes));

    public static TableException NotFound(TableName name) =>
        new(TableError.NotFound, $"There is no table {name}. Create it with CREATE TABLE, or by writing a row through the API.");

    /// <summary>The id that the name had when this node last looked.</summary>
    public virtual string? FindCachedId(TableName name) => _ids.Find(name.Key);

    public async Task<TableState> ReadAsync(TableName name, CancellationToken cancellationToken) =>
        await FindAsync(name, cancellationToken) ?? throw await ExplainMissingAsync(name, cancellationToken);

    public async Task<TableException> ExplainMissingAsync(TableName name, CancellationToken cancellationToken) =>
        await IsViewAsync(name, cancellationToken)
            ? new(TableError.NotFound, $"{name} is a view, not a table. Use it in a query, or remove it with DROP VIEW.")
            {
                Condition = SqlCondition.WrongObjectType,
            }
            : NotFound(name);

    public virtual async Task<TableState?> FindAsync(TableName name, CancellationToken cancellationToken)
    {
        TableState? state = FindCachedId(name) is { } id
            ? await ReadIfNamedAsync(name, id, roots.ReadAsync(id, cancellationToken), cancellationToken)
            : null;
        if (state?.IsCalled(name) != true)
        {
            _ids.Remove(name.Key);
            state = await FollowAsync(name, await parts.Store.ReadAsync(name.Key, cancellationToken), cancellationToken);
        }

        return state?.IsCalled(name) == true ? Remember(state) : null;
    }

    public async Task<TableOutline?> FindOutlineAsync(TableName name, CancellationToken cancellationToken) =>
        FindCachedId(name) is { } id && await ReadOutlineAsync(name, id, cancellationToken) is { } outline && outline.IsCalled(name)
            ? outline
            : (await FindAsync(name, cancellationToken))?.Outline;

    /// <inheritdoc cref="ReadIfNamedAsync"/>
    public Task<TableOutline?> ReadOutlineAsync(TableName name, string id, CancellationToken cancellationToken) =>
        ReadIfNamedAsync(name, id, roots.ReadOutlineAsync(id, cancellationToken), cancellationToken);

    /// <summary>Reads a table by an ID that is known from earlier. Returns null if the name's object points elsewhere now.</summary>
    /// <remarks>A restore that deletes nothing can give a name back to an earlier table, while the later one still claims it.</remarks>
    public virtual async Task<T?> ReadIfNamedAsync<T>(TableName name, string id, Task<T?> reading, CancellationToken cancellationToken)
        where T : class
    {
        Task<StoredObject?> naming = parts.Store.ReadAsync(name.Key, cancellationToken);
        await Task.WhenAll(reading, naming);
        return await naming is { } stored && IdIn(stored) != id ? null : await reading;
    }

    /// <summary>The id that the object of a name points to, whether or not the name counts.</summary>
    public async Task<string?> FindHolderAsync(TableName name, CancellationToken cancellationToken) =>
        IdIn(await parts.Store.ReadAsync(name.Key, cancellationToken));

    /// <summary>Lists the names of tables and views. After an interrupted drop or rename, a name may belong to neither.</summary>
    public Task<List<TableName>> ListNamesAsync(string? space, CancellationToken cancellationToken) =>
        ListByPrefixAsync(space is null ? "" : space + "/", cancellationToken);

    /// <summary>Lists the names whose form "namespace/table" begins with the prefix.</summary>
    public virtual async Task<List<TableName>> ListByPrefixAsync(string prefix, CancellationToken cancellationToken)
    {
        List<ListedObject> listed = await parts.Store.ListAllAsync(StoreKeys.Names + prefix, cancellationToken);
        return [.. listed.Where(item => item.SizeBytes > 0)
            .Select(item => TableName.Parse(item.Key[StoreKeys.Names.Length..].Replace('/', '.')))];
    }

    /// <summary>All tables of a namespace, or of all, whose names pass the filter.</summary>
    public async Task<List<TableState>> ListAsync(string? space, Func<TableName, bool> filter, CancellationToken cancellationToken)
    {
        IEnumerable<TableName> names = (await ListNamesAsync(space, cancellationToken)).Where(filter);
        return [.. (await StoreCalls.MapAsync(names, name => FindAsync(name, cancellationToken))).OfType<TableState>()];
    }

    /// <summary>A node of an earlier release could list no tables if one of them were in a nested namespace.</summary>
    public virtual Task AllowNamespaceAsync(string space, CancellationToken cancellationToken)
    {
        if (space == TableName.TemporaryNamespace)
        {
            throw TableException.NotSupported(
                $"Only the temporary tables of a PostgreSQL session can be in {space}. Choose another namespace.");
        }

        return space.Contains('.', StringComparison.Ordinal)
            ? parts.RequireFullCatalogAsync("a nested namespace", cancellationToken)
            : Task.CompletedTask;
    }

    /// <summary>Makes a table from an edit that has its schema, unless the name is taken.</summary>
    /// <returns>The table that has the name now.</returns>
    public async Task<TableState> CreateAsync(TableName name, string id, MetadataEdit edit, CancellationToken cancellationToken)
    {
        if (await IsViewAsync(name, cancellationToken))
        {
            throw Taken(name);
        }

        TableState? holder = await ClaimAsync(name, await CreateRootAsync(name, id, edit, cancellationToken), cancellationToken);
        if (holder?.Id != id)
        {
            await roots.EditAsync(id, state => Dropping(state).SetProperty(TableProperties.Purged, "true"), cancellationToken);
        }

        return Remember(holder ?? throw Taken(name));
    }

    /// <summary>Creates a table in the dropped state. It stays invisible until <see cref="NameAsync"/> gives it its name.</summary>
    public Task<TableState> StageAsync(TableName name, string id, MetadataEdit edit, CancellationToken cancellationToken) =>
        CreateRootAsync(name, id, edit.SetProperty(TableProperties.Dropped, $"{edit.NowMs}"), cancellationToken);

    /// <summary>Gives a table a name: a new one, or its own again after a drop or the loss of the catalog.</summary>
    /// <returns>False if a view or another table has that name.</returns>
    public Task<bool> NameAsync(string id, TableName name, CancellationToken cancellationToken) =>
        NameIfAsync(id, name, readers: null, state =>
        {
            if (state.IsPurged)
            {
                throw NotFound(state.Name);
            }
        }, cancellationToken);

    /// <summary>Renames a table, and sets <see cref="TableProperties.FormerReaders"/> in the same commit.</summary>
    /// <remarks>It fails if the table no longer has the name that the caller was authorized for.</remarks>
    public Task<bool> RenameAsync(
        TableState table, TableName name, string? readers, CancellationToken cancellationToken) =>
        NameIfAsync(table.Id, name, readers, state =>
        {
            if (!state.IsCalled(table.Name))
            {
                throw NotFound(table.Name);
            }
        }, cancellationToken);

    /// <summary>Gives a table a name, unless the check throws. The check sees the state on which the commit is based.</summary>
    public async Task<bool> NameIfAsync(
        string id, TableName name, string? readers, Action<TableState> check, CancellationToken cancellationToken)
    {
        await AllowNamespaceAsync(name.Namespace, cancellationToken);
        TableName? former = null;
        bool isFree = true;
        await roots.CommitAsync(id, ChangeAsync, cancellationToken);
        if (isFree && former is not null && former != name)
        {
            await ReleaseAsync(former, cancellationToken);
        }

        return isFree;

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            check(state);
            former = state.Name;
            isFree = (await ClaimAsync(name, state, cancellationToken))?.Id == id;
            return !isFree || state.IsCalled(name) ? null : Naming(state, name, readers);
        }
    }

    /// <summary>Drops a table. Its files stay until they are purged.</summary>
    public async Task<TableState> DropAsync(TableName name, bool purges, CancellationToken cancellationToken)
    {
        string id = (await ReadAsync(name, cancellationToken)).Id;
        TableState? dropped = await roots.CommitAsync(id, ChangeAsync, cancellationToken);
        await ReleaseAsync(name, cancellationToken);
        return dropped ?? throw NotFound(name);

        async Task<MetadataEdit?> ChangeAsync(TableState state)
        {
            if (purges)
            {
                await CompleteSuccessionAsync(state, cancellationToken);
            }

            return state.IsCalled(name)
                ? Dropping(state).SetProperty(TableProperties.Purged, purges ? "true" : null)
                : null;
        }
    }

    private static string? IdIn(StoredObject? name) =>
        name is { Content.Length: > 0 } && !IsView(name) ? Encoding.UTF8.GetString(name.Content).Split(' ')[0] : null;

    private static TableException Contended(TableName name) =>
        new(TableError.Busy, $"Too many concurrent changes to the table name {name}. Try again.");

    private async Task<TableState> CreateRootAsync(TableName name, string id, MetadataEdit edit, CancellationToken cancellationToken)
    {
        await AllowNamespaceAsync(name.Namespace, cancellationToken);
        edit.SetProperty(TableProperties.Name, $"{name}").SetProperty(TableProperties.Created, $"{edit.NowMs}");
        return await roots.CreateAsync(id, edit, cancellationToken);
    }

    private MetadataEdit Naming(TableState state, TableName name, string? readers) => roots.Edit(state)
        .SetProperty(TableProperties.Name, name.ToString())
        .SetProperty(TableProperties.Dropped, null)
        .SetProperty(TableProperties.FormerReaders, readers);

    private MetadataEdit Dropping(TableState state) =>
        roots.Edit(state).SetProperty(TableProperties.Dropped, $"{parts.Time.GetUtcNow().ToUnixTimeMilliseconds()}");

    /// <summary>Empties the object of a name that no table has, so that listings can skip it. A delete could not be conditional.</summary>
    private Task<TableState?> ReleaseAsync(TableName name, CancellationToken cancellationToken) =>
        ClaimAsync(name, null, cancellationToken);

    /// <summary>
    /// Points a free name at a table, or at none. The claimant's next commit must be based on this state.
    /// </summary>
    /// <returns>The claimant, or the other table that has the name, or null if a view has it.</returns>
    public virtual async Task<TableState?> ClaimAsync(
        TableName name, TableState? claimant, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < Tries; attempt++)
        {
            StoredObject? stored = await parts.Store.ReadAsync(name.Key, cancellationToken);
            TableState? holder = await FollowAsync(name, stored, cancellationToken);
            if (holder?.IsCalled(name) == true || IsView(stored))
            {
                return holder;
            }

            byte[] content = claimant is null ? [] : NewClaim(claimant);
            if (await TryTakeOverAsync(name, stored, holder?.Id == claimant?.Id ? null : holder, content, cancellationToken))
            {
                return claimant;
            }

            await parts.BackOffAsync(attempt, cancellationToken);
        }

        throw Contended(name);
    }

    /// <summary>Replaces the object of a name, after a commit that keeps the table it points to from taking the name.</summary>
    private async Task<bool> TryTakeOverAsync(
        TableName name, StoredObject? stored, TableState? rival, byte[] content, CancellationToken cancellationToken)
    {
        bool isDefeated = rival is null || rival.IsPurged
            || await roots.TryCommitAsync(rival.Id, rival, roots.Edit(rival), cancellationToken) is not null;
        return isDefeated
            && await parts.PutPatientlyAsync(name.Key, content, PutCondition.Unchanged(stored?.ETag), cancellationToken) is not null;
    }

    private async Task<TableState?> ReadHolderAsync(
        TableName name, StoredObject? stored, CancellationToken cancellationToken)
    {
        if (IdIn(stored) is not { } id)
        {
            return null;
        }

        return await roots.ReadAsync(id, cancellationToken)
            ?? ((await parts.Store.ListAsync(StoreKeys.FolderOf(id), "", cancellationToken)).Objects.Count == 0
                ? null
                : throw new TableException(
                    TableError.Damaged,
                    $"The root of the table {name} is missing. The root is the object that points to the table's current metadata. "
                    + "Restore it with POST /api/v1/metadata/restore."));
    }

    private TableState Remember(TableState state)
    {
        _ids.Put(state.Name.Key, state.Id, 0);
        return state;
    }
}
