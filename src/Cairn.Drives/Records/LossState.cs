using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>The lost ranges of an open drive, and the rules for the registers in them.</summary>
/// <remarks>
/// Purpose: a register in a lost range is <i>in doubt</i> until it is confirmed, either by the repair, which found its
/// rows intact, or by healing. The drive does not vote on such a register. It also shows the entries from before the
/// repair as uncommitted, because a committed entry always wins, and these may have been deleted since.
/// The only drive of a store has no other drive to ask. It votes with what it has, and the store refuses the requests
/// that depend on what is unknown.
/// Concurrency: any thread may read. Only the committer changes the ranges.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class LossState
{
    private static readonly LossState None = new();

    private volatile LostRange[] _ranges = [];

    public LostRange[] Ranges
    {
        get => _ranges;
        set => _ranges = value;
    }

    public bool IsEmpty => _ranges.Length == 0;

    /// <summary>Whether the drive is the only one of its store.</summary>
    public Func<bool> IsOnlyDrive { get; set; } = static () => false;

    /// <summary>Returns the ranges as they are now, for a read that must not see them end halfway.</summary>
    public LossState Capture() => IsEmpty ? None : new LossState { Ranges = _ranges, IsOnlyDrive = IsOnlyDrive };

    /// <summary>Returns the highest ballot of the ranges that cover the register, or null if there is none.</summary>
    public Ballot? FindBallot(RegisterKey key, bool onlyOfHeads = false)
    {
        Ballot? highest = null;
        foreach (LostRange range in _ranges)
        {
            if ((range.IsOfHeads || !onlyOfHeads) && !(highest >= range.Ballot) && range.Covers(key) && Applies(range))
            {
                highest = range.Ballot;
            }
        }

        return highest;
    }

    /// <summary>Returns any range that covers the register, or null if there is none.</summary>
    public LostRange? FindRange(RegisterKey key) => Array.Find(_ranges, range => range.Covers(key) && Applies(range));

    /// <summary>Returns the ballot below which the register's entries are in doubt, or null if it is confirmed.</summary>
    public Ballot? FindDoubt(RegisterKey key, RegisterHead? head) =>
        !IsEmpty && FindBallot(key, onlyOfHeads: head is null) is { } ballot
        && (head is null || head.IsDamaged || !head.IsExaminedSince(ballot))
            ? ballot
            : null;

    /// <summary>Whether the drive votes on a register, provided that it is not recovering.</summary>
    public bool Votes(Ballot? doubt, bool isDamaged) => doubt is null ? !isDamaged : IsOnlyDrive();

    /// <summary>Returns the entries of a register as other nodes may see them.</summary>
    public IReadOnlyList<RegisterEntry> Show(Ballot? doubt, IReadOnlyList<RegisterEntry> entries) =>
        doubt is { } ballot && !IsOnlyDrive() ? Demote(entries, ballot) : entries;

    /// <summary>Whether a whole register may be missing from lower (inclusive) to upper (exclusive).</summary>
    public bool MayLackHeads(ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        foreach (LostRange range in _ranges)
        {
            if (range.IsOfHeads && range.Overlaps(lower, upper) && Applies(range))
            {
                return true;
            }
        }

        return false;
    }

    private static RegisterEntry[] Demote(IReadOnlyList<RegisterEntry> entries, Ballot ballot) =>
        [.. entries.Select(entry => entry.Ballot < ballot ? entry with { IsCommitted = false } : entry)];

    // A drive's status says how it relates to other drives, so the only drive loses nothing with it.
    private bool Applies(LostRange range) => !range.IsOfStatus || !IsOnlyDrive();
}
