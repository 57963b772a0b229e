using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// The names as one session sees them. A draft has the name in its metadata, and needs no object for it.
/// </summary>
internal sealed class DraftNames(TableEnvironment parts, TableRoots roots, TableNames shared, TableDrafts drafts)
    : TableNames(parts, roots)
{
    public override string? FindCachedId(TableName name) => drafts.Find(name)?.Id ?? shared.FindCachedId(name);

    public override async Task<TableState?> FindAsync(TableName name, CancellationToken cancellationToken)
    {
        if (drafts.Find(name) is { } own)
        {
            return await drafts.ReadAsync(own.Id, cancellationToken);
        }

        TableState? committed = name.IsTemporary ? null : await shared.FindAsync(name, cancellationToken);
        if (committed is null || drafts.Find(committed.Id) is not null)
        {
            return null;
        }

        if (drafts.Pending.Any(table => table.Draft!.Base?.Name == name))
        {
            // The transaction has freed this name, and must not be told that it is taken.
            throw DraftMerge.Conflict(name, "it was replaced");
        }

        return committed;
    }

    public override Task<T?> ReadIfNamedAsync<T>(TableName name, string id, Task<T?> reading, CancellationToken cancellationToken)
        where T : class =>
        drafts.Find(id) is null ? base.ReadIfNamedAsync(name, id, reading, cancellationToken) : reading;

    public override async Task<List<TableName>> ListByPrefixAsync(string prefix, CancellationToken cancellationToken)
    {
        List<TableName> committed = await shared.ListByPrefixAsync(prefix, cancellationToken);
        IEnumerable<TableName> own = drafts.Tables
            .Where(table => table.Dropped is null)
            .Select(table => table.Name)
            .Where(name => name.Key.StartsWith(StoreKeys.Names + prefix, StringComparison.Ordinal));
        return [.. committed.Union(own).OrderBy(name => name.Key, StringComparer.Ordinal)];
    }

    public override Task AllowNamespaceAsync(string space, CancellationToken cancellationToken) =>
        space == TableName.TemporaryNamespace
            ? Task.CompletedTask
            : shared.AllowNamespaceAsync(space, cancellationToken);

    public override async Task<TableState?> ClaimAsync(
        TableName name, TableState? claimant, CancellationToken cancellationToken)
    {
        if (claimant is null)
        {
            return null;
        }

        return await FindAsync(name, cancellationToken)
            ?? (await IsViewAsync(name, cancellationToken) ? null : claimant);
    }
}
