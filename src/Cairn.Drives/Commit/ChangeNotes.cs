using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>The drive's notes for the change log: bundled notes, and single notes, which have a row each.</summary>
/// <remarks>
/// Purpose: notes are listed several times a second. A cursor would drain the index's buffer each time, so the oldest
/// single notes are cached in memory.
/// Invariants: the cache holds every single note of the index up to _bound. Notes that are written during a scan are
/// collected separately, because the scan may miss them. A note that was dropped during a scan may reappear, and so
/// does one that is both single and bundled. Such a note is reported again, which is safe because followers tolerate
/// duplicates.
/// Concurrency: only the committer changes notes, and any thread may list them.
/// </remarks>
internal sealed class ChangeNotes(IDriveIndex index, NoteBundles bundles)
{
    /// <summary>The maximum number of cached single notes. They take a few MiB.</summary>
    internal const int MostInMemory = 16_384;

    private static readonly Ballot Last = new(ulong.MaxValue, ulong.MaxValue);

    private readonly Lock _gate = new();

    // Sorted by ballot.
    private readonly List<ChangeNote> _notes = [];
    private Ballot _bound = Ballot.Zero;

    // The notes that were written during the scan that fills the cache. Null if no such scan is running.
    private List<ChangeNote>? _meanwhile;

    public NoteBundles Bundles => bundles;

    /// <summary>
    /// Called when a batch is durable, with the single notes that it wrote. The kind None marks a note that it cleared.
    /// </summary>
    public void NoteWritten(List<ChangeNote> written)
    {
        lock (_gate)
        {
            bool areSomeCleared = false;
            foreach (ChangeNote note in written)
            {
                if (note.Kind != ChangeKind.None)
                {
                    _meanwhile?.Add(note);
                    Add(note);
                }
                else if (OrderedNotes.Find(_notes, note.Ballot) is >= 0 and int place)
                {
                    // Only mark the note here, so that the list is compacted once for the whole batch.
                    _notes[place] = note;
                    areSomeCleared = true;
                }
            }

            if (areSomeCleared)
            {
                _notes.RemoveAll(static note => note.Kind == ChangeKind.None);
            }
        }
    }

    /// <summary>Lists notes in ballot order.</summary>
    /// <param name="after">The listing starts after this ballot.</param>
    /// <param name="limit">The maximum number of notes. Only the last page has fewer.</param>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<IReadOnlyList<ChangeNote>> ListAsync(Ballot after, int limit)
    {
        List<ChangeNote> single = await ListSingleAsync(after, limit);
        List<ChangeNote> bundled = bundles.Take(after, limit);
        return single.Count == 0 ? bundled : OrderedNotes.Take(OrderedNotes.Unite(single, bundled), after, limit);
    }

    private async ValueTask<List<ChangeNote>> ListSingleAsync(Ballot after, int limit)
    {
        bool isFirst;
        lock (_gate)
        {
            List<ChangeNote> taken = OrderedNotes.Take(_notes, after, limit);
            if (taken.Count == limit || _bound == Last)
            {
                return taken;
            }

            // Only one scan at a time fills the cache, and it must start at the first note. Other scans only read.
            isFirst = after == Ballot.Zero && _meanwhile is null;
            _meanwhile = isFirst ? [] : _meanwhile;
        }

        List<ChangeNote> found = [];
        bool isEnd = false;
        try
        {
            await index.ScanAsync(() => isEnd = Scan(after, isFirst ? MostInMemory : limit, found));
        }
        finally
        {
            if (isFirst)
            {
                Fill(found, isEnd);
            }
        }

        return found.Count > limit ? found[..limit] : found;
    }

    private void Fill(List<ChangeNote> found, bool isEnd)
    {
        lock (_gate)
        {
            Ballot bound = isEnd ? Last : found.Count == 0 ? Ballot.Zero : found[^1].Ballot;
            _bound = bound > _bound ? bound : _bound;
            found.ForEach(Add);
            _meanwhile!.ForEach(Add);
            _meanwhile = null;
        }
    }

    // A full cache evicts the newest notes, because the oldest are requested first.
    private void Add(ChangeNote note)
    {
        if (note.Ballot > _bound)
        {
            return;
        }

        int place = OrderedNotes.Find(_notes, note.Ballot);
        if (place >= 0)
        {
            _notes[place] = note;
            return;
        }

        _notes.Insert(~place, note);
        if (_notes.Count > MostInMemory)
        {
            _notes.RemoveRange(MostInMemory / 2, _notes.Count - (MostInMemory / 2));
            _bound = _notes[^1].Ballot;
        }
    }

    // An unreadable note is skipped, because other drives have the same note.
    private bool Scan(Ballot after, int limit, List<ChangeNote> found)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.System, NoteRow.LowerBound(after), NoteRow.UpperBound);
        while (cursor.MoveNext())
        {
            bool isOrigin = NoteRow.IsOriginKey(cursor.Key);
            if (found.Count == limit && !isOrigin)
            {
                return false;
            }

            try
            {
                if (!isOrigin)
                {
                    found.Add(NoteRow.Decode(cursor.Key, cursor.Value.ToArray()));
                }
                else if (found is [.., var last] && last.Ballot == NoteRow.BallotOf(cursor.Key))
                {
                    found[^1] = last with { Origin = NoteRow.DecodeOrigin(cursor.Key, cursor.Value.ToArray()) };
                }
            }
            catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
            {
                continue;
            }
        }

        return true;
    }
}
