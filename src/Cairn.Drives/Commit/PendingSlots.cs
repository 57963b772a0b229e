using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Tracks which registers of the drive hold a pending value, and since when.</summary>
/// <remarks>
/// Purpose: a coordinator can fail between accept and commit. This class finds such values without scanning the index.
/// It measures their age with the local clock, because the clock that issued the ballot may be wrong.
/// Invariants: for each register, the pending value with the lowest ballot is tracked. The age restarts when a new value
/// takes its place, so that a register under constant writes does not look abandoned. A value that has waited behind it
/// keeps its age. So does a value that is accepted again, so that attempts that fail to settle it do not hide it.
/// Concurrency: only the committer records values, and any thread may query them.
/// </remarks>
internal sealed class PendingSlots(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<RegisterKey, Note> _notes = [];

    public bool IsEmpty
    {
        get
        {
            lock (_gate)
            {
                return _notes.Count == 0;
            }
        }
    }

    /// <summary>Called when a batch that changed these registers is durable.</summary>
    public void NoteWritten(Dictionary<RegisterKey, RegisterHead?> heads)
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            foreach ((RegisterKey key, RegisterHead? head) in heads)
            {
                if (LowestOf(head) is not { } pending)
                {
                    _notes.Remove(key);
                }
                else
                {
                    Ballot behind = HighestBehind(head!, pending);
                    _notes[key] = _notes.TryGetValue(key, out Note note)
                        ? note.Advance(pending, behind, now)
                        : new Note(pending.Value, now, behind, now);
                }
            }
        }
    }

    /// <summary>Returns the slots that have been pending for at least this long, in key order.</summary>
    public IReadOnlyList<PendingSlot> Find(TimeSpan age)
    {
        List<PendingSlot> found = [];
        lock (_gate)
        {
            foreach ((RegisterKey key, Note note) in _notes)
            {
                if (time.GetElapsedTime(note.Since) >= age)
                {
                    found.Add(new PendingSlot(key, note.Value.Slot));
                }
            }
        }

        found.Sort(static (left, right) => left.Key.CompareTo(right.Key));
        return found;
    }

    private static StoredEntry? LowestOf(RegisterHead? head)
    {
        StoredEntry? lowest = null;
        foreach (StoredEntry entry in head?.Entries ?? [])
        {
            lowest = !entry.IsCommitted && (lowest is null || entry.Ballot < lowest.Ballot) ? entry : lowest;
        }

        return lowest;
    }

    private static Ballot HighestBehind(RegisterHead head, StoredEntry lowest)
    {
        Ballot highest = Ballot.Zero;
        foreach (StoredEntry entry in head.Entries)
        {
            highest = !entry.IsCommitted && entry.Ballot > lowest.Ballot && entry.Ballot > highest ? entry.Ballot : highest;
        }

        return highest;
    }

    /// <summary>The tracked value, and the highest ballot of the other pending values, each with its time.</summary>
    private readonly record struct Note(EntryValue Value, long Since, Ballot Behind, long BehindSince)
    {
        public Note Advance(StoredEntry lowest, Ballot behind, long now)
        {
            long since = Value.IsSameAs(lowest.Value) ? Since : lowest.Ballot <= Behind ? BehindSince : now;
            return new Note(lowest.Value, since, behind, behind <= Behind ? BehindSince : now);
        }
    }
}
