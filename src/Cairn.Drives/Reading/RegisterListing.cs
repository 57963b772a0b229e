using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Reading;

/// <summary>Lists registers in key order for one request.</summary>
/// <remarks>
/// Invariants: no register in the scanned range is omitted, except those under a common prefix that follow its evidence
/// (see ListRequest). An unreadable row is omitted and makes the response non-voting, so that the caller does not
/// mistake the gap for an absence. So does a lost range. A page ends where such a range begins or ends, so that the
/// drive still votes on the rest.
/// </remarks>
internal sealed class RegisterListing(IDriveIndex index, ListRequest request, bool isVoting, LossState loss)
{
    // Skipping this many registers takes some ten milliseconds. The response then shows how far the scan got, and the
    // caller may continue.
    private const int MostPassedBy = 20_000;

    // Records of large uploads and documents have up to a megabyte each, so a page of a thousand would not fit into
    // memory.
    private const long MostBytes = 4 << 20;

    private readonly List<ListRow> _rows = [];
    private readonly byte[] _scope = RegisterKey.Of(request.Space, request.Bucket, request.Prefix.Span).Encoded.ToArray();
    private int _entryCount;
    private long _bytes;
    private int _passedBy;
    private bool _isVoting = isVoting;

    // Whether a lost range puts the rows of the page in doubt, and the keys that were passed since its last row.
    private bool _isPageInDoubt;
    private bool _isStretchInDoubt;

    // The highest promise of the registers that have entries but show none. Their floor may exceed the drive-wide one.
    private Ballot _floor;

    /// <exception cref="DriveIoException">The device failed.</exception>
    public ListReply Run()
    {
        byte[] from = RegisterKey.Of(request.Space, request.Bucket, request.From.Span).Encoded.ToArray();
        byte[] lower = from.AsSpan().SequenceCompareTo(_scope) > 0 ? from : _scope;
        byte[] upper = KeyRange.Successor(_scope);
        if (!request.AllVersions)
        {
            using IIndexCursor single = index.OpenCursor(IndexFamily.Heads, lower, upper);
            return Walk(single, null, lower, upper);
        }

        (IIndexCursor heads, IIndexCursor versions) = index.OpenCursors(
            new IndexRange(IndexFamily.Heads, lower, upper), new IndexRange(IndexFamily.Versions, lower, upper));
        using (heads)
        using (versions)
        {
            return Walk(heads, versions, lower, upper);
        }
    }

    private ListReply Walk(IIndexCursor heads, IIndexCursor? versions, byte[] position, byte[] upper)
    {
        bool hasRow = heads.MoveNext();
        while (hasRow)
        {
            bool isWanted = request.Partitions is not { } partitions || partitions.Contains(heads.Key);
            if (!isWanted && ++_passedBy < MostPassedBy)
            {
                hasRow = heads.MoveNext();
                continue;
            }

            byte[] key = heads.Key.ToArray();
            RegisterHead? head = TryDecode(key, heads);
            if (!loss.IsEmpty)
            {
                NoteGap(position, key);
                position = [.. key, 0];
            }

            if (head is null || head.IsEmpty)
            {
                hasRow = heads.MoveNext();
                continue;
            }

            int shown = _rows.Count;
            if (!TryJoinStretch() || !TryAdd(key, head, versions) || (!isWanted && _rows.Count > shown))
            {
                return CreateReply(isEnd: false);
            }

            hasRow = heads.MoveNext();
            if (hasRow
                && head.Current is not null
                && TryGetCommonPrefix(key, out byte[] behindPrefix)
                && heads.Key.SequenceCompareTo(behindPrefix) < 0)
            {
                // The cursor stepped first. If the prefix holds only one key, that avoids a seek, which costs far more.
                hasRow = heads.Seek(behindPrefix);
            }
        }

        NoteGap(position, upper);
        return CreateReply(isEnd: TryJoinStretch());
    }

    private ListReply CreateReply(bool isEnd) => new(_isVoting && !_isPageInDoubt, _rows, isEnd) { Floor = _floor };

    private void NoteGap(byte[] lower, byte[] upper) =>
        _isStretchInDoubt |= loss.MayLackHeads(lower, upper) && !loss.IsOnlyDrive();

    /// <summary>Extends the page to the cursor. Returns false if that would change whether its rows vote.</summary>
    private bool TryJoinStretch()
    {
        if (_rows.Count > 0 && _isStretchInDoubt != _isPageInDoubt)
        {
            return false;
        }

        _isPageInDoubt |= _isStretchInDoubt;
        _isStretchInDoubt = false;
        return true;
    }

    // The only drive lists a lost object as a version without a record. A client that mirrors the bucket would
    // otherwise delete its copy.
    private RegisterHead NameLostObject(RegisterHead head, Ballot repair)
    {
        bool isShown = request.AllVersions ? !head.IsEmpty : head.Entries.Length > 0;
        if (isShown || !head.IsDamaged || request.Space != RegisterSpace.Objects)
        {
            return head;
        }

        RegisterEntry lost = new() { Slot = VersionId.Null, Birth = repair, Ballot = repair };
        return head with { Entries = [new StoredEntry(repair, IsCommitted: true, HasInline: false, EntryValue.Of(lost))] };
    }

    private void RaiseFloor(RegisterHead silent) =>
        _floor = silent.Promised > _floor ? silent.Promised : _floor;

    private RegisterHead? TryDecode(byte[] key, IIndexCursor heads)
    {
        try
        {
            RegisterHead head = RegisterHead.Decode(key, heads.Value.ToArray());
            if (loss.IsEmpty || loss.FindDoubt(RegisterKey.FromEncoded(key), head) is not { } repair)
            {
                _isVoting &= !head.IsDamaged;
                return head;
            }

            _isStretchInDoubt |= !loss.IsOnlyDrive();
            return loss.IsOnlyDrive() ? NameLostObject(head, repair) : head;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            _isVoting = false;
            return null;
        }
    }

    /// <summary>Adds a register to the page. Returns false if it does not fit, or fits only in part.</summary>
    private bool TryAdd(byte[] key, RegisterHead head, IIndexCursor? versions)
    {
        int room = request.Limit - _entryCount;
        if (room <= 0 || _bytes >= MostBytes)
        {
            return false;
        }

        IReadOnlyList<StoredEntry> entries = versions is null ? head.Entries : Merge(key, head, versions, room);
        if (entries.Count == 0)
        {
            RaiseFloor(head);
            return true;
        }

        // Without versions, a register has only a few entries and is not worth splitting. The first one is always
        // complete.
        if (versions is null && entries.Count > room && _rows.Count > 0)
        {
            return false;
        }

        int taken = versions is null ? entries.Count : CutPoint(entries, room);
        bool isCut = taken < entries.Count;
        RegisterEntry[] shown = new RegisterEntry[taken];
        for (int i = 0; i < taken; i++)
        {
            shown[i] = entries[i].ToRegisterEntry();
            _bytes += shown[i].Body.Length;
        }

        Ballot? doubt = loss.IsEmpty ? null : loss.FindDoubt(RegisterKey.FromEncoded(key), head);
        _rows.Add(new ListRow(key.AsMemory(RegisterKey.HeaderSize), loss.Show(doubt, shown), isCut) { Floor = head.Promised });
        _entryCount += taken;
        return !isCut;
    }

    private IReadOnlyList<StoredEntry> Merge(byte[] key, RegisterHead head, IIndexCursor versions, int room)
    {
        Ballot? olderThan = key.AsSpan(RegisterKey.HeaderSize).SequenceEqual(request.From.Span) ? request.OlderThan : null;
        if (olderThan is null && head.VersionCount == 0)
        {
            return head.Entries;
        }

        List<StoredEntry> entries = [.. head.Entries.Where(entry => olderThan is not { } bound || entry.Birth < bound)];
        if (head.VersionCount == 0)
        {
            return entries;
        }

        RegisterKey register = RegisterKey.FromEncoded(key);
        byte[] start = VersionRow.Key(register, olderThan ?? new Ballot(ulong.MaxValue, ulong.MaxValue));
        bool hasVersion = versions.Seek(start);

        // Read one entry more than fits, to detect that the register is truncated.
        for (int taken = 0; hasVersion && taken <= room && VersionRow.IsOf(versions.Key, key); hasVersion = versions.MoveNext())
        {
            if (olderThan is { } bound && VersionRow.BirthOf(versions.Key) >= bound)
            {
                continue;
            }

            if (TryDecodeVersion(versions) is { } entry)
            {
                entries.Add(entry);
                taken++;
            }
        }

        entries.Sort(StoredEntry.CompareNewestFirst);
        return entries;
    }

    private StoredEntry? TryDecodeVersion(IIndexCursor versions)
    {
        try
        {
            return VersionRow.Decode(versions.Key, versions.Value.ToArray());
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            _isVoting = false;
            return null;
        }
    }

    // Entries with the same birth stay together, because OlderThan could not resume between them.
    private static int CutPoint(IReadOnlyList<StoredEntry> entries, int room)
    {
        int taken = Math.Min(room, entries.Count);
        while (taken < entries.Count && entries[taken].Birth == entries[taken - 1].Birth)
        {
            taken++;
        }

        return taken;
    }

    private bool TryGetCommonPrefix(byte[] key, out byte[] behindPrefix)
    {
        behindPrefix = [];
        if (request.Delimiter.IsEmpty)
        {
            return false;
        }

        int start = RegisterKey.HeaderSize + request.Prefix.Length;
        int found = key.AsSpan(start).IndexOf(request.Delimiter.Span);
        if (found < 0)
        {
            return false;
        }

        behindPrefix = KeyRange.Successor(key.AsSpan(0, start + found + request.Delimiter.Length));
        return true;
    }
}
