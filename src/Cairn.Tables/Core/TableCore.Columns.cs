using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Core;

/// <summary>The commits that prepare a table for rows with new keys.</summary>
internal sealed partial class TableCore
{
    /// <summary>
    /// Commits the columns that these rows need. It is a commit of its own, so that no two writers pick the same field id.
    /// </summary>
    public async Task<TableState> EnsureColumnsAsync(TableState state, IReadOnlyList<LogObject> rows, CancellationToken cancellationToken)
    {
        if (SchemaPlan.Extend(state.Metadata, rows) == state.Metadata.Columns)
        {
            return state;
        }

        MetadataEdit? Extend(TableState newest) => SchemaPlan.Extend((state = newest).Metadata, rows) is var columns
            && columns != newest.Metadata.Columns
                ? Roots.Edit(newest).SetColumns(columns)
                : null;
        // A commit whose answer was lost returns a later state, in which a column may have been dropped again.
        return await Roots.EditAsync(state.Id, Extend, cancellationToken) is { } extended
            ? await EnsureColumnsAsync(extended, rows, cancellationToken)
            : state;
    }

    /// <summary>Commits the columns that keys have been given.</summary>
    /// <param name="tableId">The table.</param>
    /// <param name="names">Has the additions.</param>
    /// <param name="isUsed">Says whether a column has been given a value.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    /// <returns>The table afterward. Null if another writer has chosen other columns first.</returns>
    public async Task<TableState?> TryRecordSpellingsAsync(
        string tableId, KeyNames names, Func<string, bool> isUsed, CancellationToken cancellationToken)
    {
        TableState? seen = null;
        seen = await Roots.EditAsync(tableId, Record, cancellationToken) ?? seen;
        return seen is not null && names.MergeInto(seen.Outline.Spellings, isUsed) == seen.Outline.Spellings ? seen : null;

        MetadataEdit? Record(TableState newest) =>
            names.MergeInto((seen = newest).Outline.Spellings, isUsed) is { } merged && merged != newest.Outline.Spellings
                ? Roots.Edit(newest).SetProperty(TableProperties.Spellings, merged.Json)
                : null;
    }

    /// <summary>Commits the next step toward the spellings of a batch for the log, which must then be filled again.</summary>
    /// <returns>Whether they were recorded as they are. Unflushed rows or another writer may have taken their columns.</returns>
    public async Task<bool> TryRecordSpellingsAsync(string tableId, RowBatch batch, CancellationToken cancellationToken)
    {
        string[] taken = await PlanAsync(async () => await Log.FindAsync(tableId, cancellationToken) is { } view
            ? batch.Names.ListTaken(
                view.State.Outline,
                (await Log.LoadAsync(view.Unfolded, cancellationToken)).SelectMany(item => item.Header.Kinds.Keys).ToHashSet().Contains)
            : []);
        if (taken.Length == 0)
        {
            return await TryRecordSpellingsAsync(tableId, batch.Names, batch.Kinds.ContainsKey, cancellationToken) is not null;
        }

        await Roots.EditAsync(tableId, Claim, cancellationToken);
        return false;

        MetadataEdit? Claim(TableState newest) => newest.Outline.Spellings is var known
            && known.With(taken.Except(known.Owners.Keys).Select(name => KeyValuePair.Create(name, name))) is var all && all != known
                ? Roots.Edit(newest).SetProperty(TableProperties.Spellings, all.Json)
                : null;
    }

    /// <summary>Commits those of these columns that the table does not have.</summary>
    public async Task<TableState> DeclareColumnsAsync(
        TableState state, IReadOnlyList<ColumnDeclaration> declared, CancellationToken cancellationToken)
    {
        MetadataEdit? Declare(TableState newest) =>
            SchemaPlan.Declare((state = newest).Metadata.Columns, newest.Metadata.LastColumnId, declared) is var columns
            && columns.Count > newest.Metadata.Columns.Count
                ? Roots.Edit(newest).SetColumns(columns)
                : null;
        return await Roots.EditAsync(state.Id, Declare, cancellationToken) ?? state;
    }
}
