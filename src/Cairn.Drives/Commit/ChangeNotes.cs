using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>The drive's notes for the change log: those in bundles, and those with rows of their own.</summary>
/// <remarks>
/// Purpose: notes are asked for several times a second. A cursor over the index would have its buffer drained each time, so the
/// oldest of the single notes are in memory.
/// Invariants: all single notes of the index up to _bound are here. What is written during a scan is kept beside, since the scan may
/// not have seen it. A note that was dropped during a scan may come back, and so does one that is both single and in a bundle. It is
/// told once more: followers stand repetitions.
/// Concurrency: changed by the committer, asked by anyone.
/// </remarks>
internal sealed class ChangeNotes(IDriveIndex index, NoteBundles bundles)
{
    /// <summary>Of the single notes: some MiB.</summary>
    internal const int MostInMemory = 16_384;

    private static readonly Ballot Last = new(ulong.MaxValue, ulong.MaxValue);

    private readonly Lock _gate = new();

    // In the order of their ballots.
    private readonly List<ChangeNote> _notes = [];
    private Ballot _bound = Ballot.Zero;

    // Null: nobody scans.
    private List<ChangeNote>? _meanwhile;

    public NoteBundles Bundles => bundles;

    /// <summary>A batch is durable that has written these single notes, and cleared those of the kind None.</summary>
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
                    // Marked first, so that the others move once for the whole batch.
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

    /// <summary>Notes in the order of their ballots.</summary>
    /// <param name="after">Only those behind it.</param>
    /// <param name="limit">Most notes; fewer are returned only at the end.</param>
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

            // One at a time, and from the first note on, fills the memory. Others only look.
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

    // The newest have to go: the oldest are asked for first.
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

    // A note that cannot be read is passed over: other drives have the same one.
    private bool Scan(Ballot after, int limit, List<ChangeNote> found)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.System, NoteRow.LowerBound(after), NoteRow.UpperBound);
        while (cursor.MoveNext())
        {
            if (found.Count == limit)
            {
                return false;
            }

            try
            {
                found.Add(NoteRow.Decode(cursor.Key, cursor.Value.ToArray()));
            }
            catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
            {
                continue;
            }
        }

        return true;
    }
}
