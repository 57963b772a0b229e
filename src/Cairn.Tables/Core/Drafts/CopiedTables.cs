using System.Collections.Immutable;
using Cairn.Tables.Catalog;
using Cairn.Tables.Log;

namespace Cairn.Tables.Core.Drafts;

/// <summary>Remembers the tables whose rows a transaction may have copied, as it first read them.</summary>
/// <remarks>
/// Purpose: a transaction that copies a table and then drops, renames or empties it would lose the rows that others
/// have written meanwhile. If it drops and replaces a table, its client may hold the copy.
/// Concurrency: one statement may read several tables concurrently.
/// </remarks>
internal sealed class CopiedTables(TableCore shared)
{
    private ImmutableDictionary<string, RowPosition> _read = ImmutableDictionary<string, RowPosition>.Empty;
    private ImmutableDictionary<string, RowPosition> _unnamed = ImmutableDictionary<string, RowPosition>.Empty;

    public bool IsEmpty => _read.IsEmpty;

    public bool Contains(string id) => _read.ContainsKey(id);

    public void Add(TableView view) => ImmutableInterlocked.TryAdd(ref _read, view.State.Id, new(view));

    /// <summary>Notes the rows that a table has when the transaction takes its name away.</summary>
    public async Task NoteUnnamedAsync(string id, CancellationToken cancellationToken)
    {
        if (await shared.Log.FindAsync(id, cancellationToken) is { } view)
        {
            _unnamed = _unnamed.SetItem(id, new(view));
        }
    }

    /// <summary>Treats a table as if it had been copied when it lost its name.</summary>
    public void AddReplaced(string id)
    {
        if (_unnamed.TryGetValue(id, out RowPosition? position))
        {
            ImmutableInterlocked.TryAdd(ref _read, id, position);
        }
    }

    /// <summary>Call this after the transaction's own commit, which would look like that of another writer.</summary>
    public void Forget(string id) => _read = _read.Remove(id);

    public void Clear()
    {
        _read = _read.Clear();
        _unnamed = _unnamed.Clear();
    }

    /// <summary>Checks a table that is about to be dropped outside the drafts, and therefore without a fence.</summary>
    public async Task DemandUnchangedAsync(TableName name, CancellationToken cancellationToken)
    {
        if (!IsEmpty && await shared.Log.FindAsync(name, cancellationToken) is { } now)
        {
            DemandUnchanged(now);
        }
    }

    /// <exception cref="TableException">Conflict.</exception>
    public void DemandUnchanged(TableView now)
    {
        if (_read.TryGetValue(now.State.Id, out RowPosition? read) && !read.HasSameRows(now))
        {
            throw DraftMerge.Conflict(now.State.Name, "rows were written to it after it was copied or dropped");
        }
    }
}
