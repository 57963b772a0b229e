using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Core.Drafts;

/// <summary>
/// Tracks the files and the staged tables that a session has written, and deletes those that it gives up.
/// </summary>
/// <remarks>Invariant: nothing is tracked that a commit names or may still come to name.</remarks>
internal sealed class UncommittedFiles(TableCore core)
{
    private readonly List<DataFile> _files = [];
    private readonly List<string> _staged = [];

    public IReadOnlyList<DataFile> All => _files;

    public void AddTable(string id) => _staged.Add(id);

    public void Add(IEnumerable<DataFile> files) => _files.AddRange(files);

    /// <summary>
    /// Stops tracking what a draft names, because its commit has succeeded or has an unknown outcome.
    /// </summary>
    public void HandOver(TableState draft)
    {
        HashSet<string> named = [.. NamedBy(draft)];
        _files.RemoveAll(file => named.Contains(file.Path));
        _staged.Remove(draft.Id);
        core.Staged.Forget(draft.Id);
    }

    /// <summary>
    /// Deletes everything that none of these tables needs. Maintenance finds what a failure leaves behind.
    /// </summary>
    public async Task DeleteUnusedAsync(IReadOnlyList<TableState> kept)
    {
        HashSet<string> named = [.. kept.SelectMany(NamedBy)];
        string[] keys = [.. All.Where(file => !named.Contains(file.Path)).Select(file => file.Key)];
        string[] tables = [.. _staged.Except(kept.Select(table => table.Id))];
        _files.RemoveAll(file => !named.Contains(file.Path));
        _staged.RemoveAll(tables.Contains);
        await core.Roots.TidyAsync(keys, CancellationToken.None);
        foreach (string id in tables)
        {
            await core.Staged.DiscardAsync(id);
        }
    }

    private static IEnumerable<string> NamedBy(TableState table) =>
        table is { Dropped: null, Draft: { } draft } ? draft.Files.Select(file => file.Path) : [];
}
