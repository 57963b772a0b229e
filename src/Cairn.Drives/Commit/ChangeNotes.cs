using System.Runtime.InteropServices;
using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>The drive's notes for the change log, of which the oldest are in memory.</summary>
/// <remarks>
/// Purpose: notes live for a second or so and are asked for several times a second. A cursor over the index would have its
/// buffer drained each time.
/// Invariants: all notes of the index up to _bound are here. What is written during a scan is kept beside, since the scan may not
/// have seen it. A note that was dropped during a scan may come back, and is told once more: followers stand repetitions.
/// Concurrency: changed by the committer, asked by anyone.
/// </remarks>
internal sealed class ChangeNotes(IDriveIndex index)
{
    /// <summary>Some MiB. More of them wait only while the log cannot be written.</summary>
    internal const int MostInMemory = 16_384;

    private static readonly Ballot Last = new(ulong.MaxValue, ulong.MaxValue);

    private readonly Lock _gate = new();

    // In the order of their ballots, in which they nearly come. A tree, or sorting for each question, cost a small PUT 3 %.
    private readonly List<ChangeNote> _notes = [];
    private Ballot _bound = Ballot.Zero;

    // Null: nobody scans.
    private List<ChangeNote>? _meanwhile;

    /// <summary>A batch is durable that has written these notes, and cleared those of the kind None.</summary>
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
                else if (Find(note.Ballot) is >= 0 and int place)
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
        bool isFirst;
        lock (_gate)
        {
            List<ChangeNote> taken = Take(after, limit);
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

    private List<ChangeNote> Take(Ballot after, int limit)
    {
        int place = Find(after);
        int first = place < 0 ? ~place : place + 1;
        return _notes.GetRange(first, Math.Min(limit, _notes.Count - first));
    }

    /// <returns>The place of the note; where there is none, the complement of the place that it would have.</returns>
    private int Find(Ballot ballot) => CollectionsMarshal.AsSpan(_notes).BinarySearch(new Wanted(ballot));

    // The newest have to go: the oldest are asked for first.
    private void Add(ChangeNote note)
    {
        if (note.Ballot > _bound)
        {
            return;
        }

        int place = _notes.Count > 0 && _notes[^1].Ballot < note.Ballot ? ~_notes.Count : Find(note.Ballot);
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

    private readonly record struct Wanted(Ballot Ballot) : IComparable<ChangeNote>
    {
        public int CompareTo(ChangeNote other) => Ballot.CompareTo(other.Ballot);
    }
}
