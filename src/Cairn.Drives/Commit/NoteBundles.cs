using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Recent notes for the change log. The notes of one batch share a row, which is called a bundle.</summary>
/// <remarks>
/// Purpose: writing and removing a row for each note cost a small PUT a tenth of its processor time.
/// Invariants: all bundled notes are in memory, because the index cannot look them up by ballot. A bundle never
/// changes. A batch that clears one of its notes deletes the bundle and moves the remaining notes into its own bundle.
/// Failure: after a failed batch the drive is poisoned, and nothing more is written.
/// Concurrency: only the committer changes bundles, and any thread may call Take.
/// </remarks>
internal sealed class NoteBundles
{
    /// <summary>
    /// The maximum number of bundled notes. More accumulate only while the change log cannot be written, and those get
    /// a row each.
    /// </summary>
    internal const int MostNotes = 16_384;

    // The bundle number of a note that the current batch clears.
    private const long Leaving = 0;

    private readonly Lock _gate = new();

    // The notes are sorted by ballot, and _bundles holds the bundle number of each at the same index.
    private readonly List<ChangeNote> _notes = [];
    private readonly List<long> _bundles = [];
    private long _last;
    private bool _isDamaged;

    // The notes that the current batch adds, and the bundles that it deletes.
    private readonly List<ChangeNote> _fresh = [];
    private readonly HashSet<long> _removed = [];

    public bool HasChanges => _fresh.Count > 0 || _removed.Count > 0;

    /// <summary>
    /// Loads the bundles that a crash left. An unreadable bundle is skipped, because other drives have the same notes.
    /// </summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static async ValueTask<NoteBundles> LoadAsync(IDriveIndex index)
    {
        NoteBundles bundles = new();
        try
        {
            await index.ScanAsync(() => bundles.Load(index));
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            // A damaged block hides the rows after it and would hide new bundles too. The drive opens, but bundles
            // nothing.
            bundles._isDamaged = true;
        }

        return bundles;
    }

    public List<ChangeNote> Take(Ballot after, int limit)
    {
        lock (_gate)
        {
            return OrderedNotes.Take(_notes, after, limit);
        }
    }

    public void BeginBatch()
    {
        _fresh.Clear();
        _removed.Clear();
    }

    /// <returns>False if the note needs a row of its own.</returns>
    public bool TryAdd(ChangeNote note)
    {
        if (_isDamaged || note.HasOrigin || _notes.Count + _fresh.Count >= MostNotes)
        {
            return false;
        }

        _ = TryClear(note.Ballot);
        _fresh.Add(note);
        return true;
    }

    /// <returns>False if no bundle contains this note.</returns>
    public bool TryClear(Ballot change)
    {
        int place = OrderedNotes.Find(_notes, change);
        if (place >= 0 && _bundles[place] != Leaving)
        {
            _removed.Add(_bundles[place]);
            _bundles[place] = Leaving;
        }

        return place >= 0;
    }

    public void BeginWrite(IndexBatch batch)
    {
        List<ChangeNote> content = _removed.Count == 0 ? _fresh : [.. _fresh];
        for (int place = 0; place < _notes.Count && _removed.Count > 0; place++)
        {
            if (_removed.Contains(_bundles[place]))
            {
                content.Add(_notes[place]);
                _bundles[place] = _last + 1;
            }
        }

        foreach (long bundle in _removed)
        {
            batch.Delete(IndexFamily.System, NoteBundleRow.Key(bundle));
        }

        if (content.Count > 0)
        {
            byte[] key = NoteBundleRow.Key(++_last);
            batch.Put(IndexFamily.System, key, NoteBundleRow.Encode(key, content));
        }
    }

    /// <summary>Called when the batch is durable.</summary>
    public void EndWrite()
    {
        if (!HasChanges)
        {
            return;
        }

        lock (_gate)
        {
            if (_removed.Count > 0)
            {
                DropLeaving();
            }

            Insert(_fresh);
        }
    }

    /// <summary>
    /// Gives each note its own row in the last batch before the drive closes, because older builds cannot read bundles.
    /// </summary>
    public void Unbundle(IndexBatch batch)
    {
        foreach (ChangeNote note in _notes)
        {
            byte[] key = NoteRow.Key(note.Ballot);
            batch.Put(IndexFamily.System, key, NoteRow.Encode(key, note));
        }

        foreach (long bundle in _bundles.Distinct())
        {
            batch.Delete(IndexFamily.System, NoteBundleRow.Key(bundle));
        }
    }

    private void Load(IDriveIndex index)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.System, NoteBundleRow.LowerBound, NoteBundleRow.UpperBound);
        while (cursor.MoveNext())
        {
            _last = NoteBundleRow.NumberOf(cursor.Key);
            if (RowSeal.IsIntact(IndexFamily.System, cursor.Key, cursor.Value))
            {
                Insert(NoteBundleRow.Decode(cursor.Key, cursor.Value.ToArray()));
            }
        }
    }

    private void DropLeaving()
    {
        int kept = 0;
        for (int place = 0; place < _notes.Count; place++)
        {
            if (_bundles[place] != Leaving)
            {
                (_notes[kept], _bundles[kept]) = (_notes[place], _bundles[place]);
                kept++;
            }
        }

        _notes.RemoveRange(kept, _notes.Count - kept);
        _bundles.RemoveRange(kept, _bundles.Count - kept);
    }

    // The last bundle may contain a note twice, but no two bundles contain the same note.
    private void Insert(List<ChangeNote> lastBundle)
    {
        foreach (ChangeNote note in lastBundle)
        {
            int place = OrderedNotes.Find(_notes, note.Ballot);
            if (place >= 0)
            {
                _notes[place] = note;
            }
            else
            {
                _notes.Insert(~place, note);
                _bundles.Insert(~place, _last);
            }
        }
    }
}
