using System.Collections.Immutable;
using Cairn.Drives.Index;
using Cairn.Drives.Inspection;
using Cairn.Drives.Os;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>Compares the registers of several drives to find writes that a drive has lost.</summary>
/// <remarks>
/// Rule: a drive has lost a register if another drive holds a committed version that is newer than all of its own. The
/// exception is a write that a journal says it missed: the drive never acknowledged that write, and normal healing
/// repairs it. An old snapshot or a clone proves nothing against a drive that votes, because its values may have been
/// deleted since.
/// Not covered: writes that all of the drives have lost.
/// </remarks>
public sealed class DriveComparison
{
    private const int PageRows = 512;
    private const long PageBytes = 8 << 20;
    private const int MaxExamples = 10;

    private readonly Side[] _sides;
    private readonly Func<RegisterKey, DriveId, bool> _holds;

    private DriveComparison(IReadOnlyList<OfflineDrive> drives, IReadOnlySet<DriveId> suspected, Func<RegisterKey, DriveId, bool> holds)
    {
        _sides = [.. drives.Select(drive => new Side(drive, suspected.Contains(drive.Format.Drive)))];
        _holds = holds;
    }

    /// <param name="drives">All readable drives of a node.</param>
    /// <param name="suspected">The drives that went back in time or are clones.</param>
    /// <param name="holds">Whether a register belongs on a drive.</param>
    /// <param name="cancellationToken">Ends the comparison.</param>
    /// <returns>The losses of each drive, in the order of the drives.</returns>
    /// <exception cref="DriveIoException">An index cannot be read.</exception>
    public static async Task<IReadOnlyList<DriveLosses>> RunAsync(
        IReadOnlyList<OfflineDrive> drives,
        IReadOnlySet<DriveId> suspected,
        Func<RegisterKey, DriveId, bool> holds,
        CancellationToken cancellationToken)
    {
        DriveComparison comparison = new(drives, suspected, holds);
        while (await comparison.TryStepAsync())
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return [.. comparison._sides.Select(side => new DriveLosses(side.Losses, side.Examples))];
    }

    private async ValueTask<bool> TryStepAsync()
    {
        byte[]? least = null;
        foreach (Side side in _sides)
        {
            await side.FillAsync();
            if (side.Next is { } next && (least is null || next.Key.AsSpan().SequenceCompareTo(least) < 0))
            {
                least = next.Key;
            }
        }

        if (least is null)
        {
            return false;
        }

        RegisterKey register = RegisterKey.FromEncoded(least);
        IReadOnlyList<StoredEntry>[] held = [.. _sides.Select(side => side.Take(least))];
        StoredEntry? newestOfAll = FindNewest(held);
        StoredEntry? newestCurrent = FindNewest(held.Where((_, i) => !_sides[i].IsSuspected));
        for (int i = 0; i < _sides.Length; i++)
        {
            if ((_sides[i].IsSound ? newestCurrent : newestOfAll) is not { } newest)
            {
                continue;
            }

            // This drive may already have purged a tombstone that others still hold.
            bool isMissing = held[i].Count == 0 ? !newest.Value.IsRemoved : held[i].Max(entry => entry.Birth) < newest.Birth;
            if (isMissing && _holds(register, _sides[i].Id) && !await IsNotedAsync(_sides[i].Id, register, newest.Slot))
            {
                _sides[i].Add(register);
            }
        }

        return true;
    }

    private static StoredEntry? FindNewest(IEnumerable<IReadOnlyList<StoredEntry>> held) =>
        held.SelectMany(entries => entries).Where(entry => entry.IsCommitted).MaxBy(entry => entry.Birth);

    private async ValueTask<bool> IsNotedAsync(DriveId drive, RegisterKey register, VersionId slot)
    {
        byte[] line = JournalRow.Key(drive, register, slot);
        foreach (Side side in _sides)
        {
            if (await side.Index.GetAsync(IndexFamily.Journal, line) is not null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>One drive and its position in the scan.</summary>
    private sealed class Side(OfflineDrive drive, bool isSuspected)
    {
        private readonly Queue<(byte[] Key, byte[] Row)> _page = new();
        private byte[] _after = [];
        private bool _isAtEnd;

        public DriveId Id => drive.Format.Drive;

        public IDriveIndex Index => drive.Index;

        public bool IsSuspected => isSuspected;

        public bool IsSound => !isSuspected && !drive.IsDoubted;

        public long Losses { get; private set; }

        public List<string> Examples { get; } = [];

        public (byte[] Key, byte[] Row)? Next => _page.TryPeek(out (byte[] Key, byte[] Row) next) ? next : null;

        public async ValueTask FillAsync()
        {
            if (_page.Count > 0 || _isAtEnd)
            {
                return;
            }

            foreach ((byte[] Key, byte[] Row) row in await IndexPage.ReadAsync(Index, IndexFamily.Heads, _after, PageRows, PageBytes))
            {
                _page.Enqueue(row);
                _after = row.Key;
            }

            _isAtEnd = _page.Count == 0;
        }

        public ImmutableArray<StoredEntry> Take(byte[] key)
        {
            if (Next is not { } next || !next.Key.AsSpan().SequenceEqual(key))
            {
                return [];
            }

            _page.Dequeue();
            return RowSeal.IsIntact(IndexFamily.Heads, next.Key, next.Row) ? RegisterHead.Decode(next.Key, next.Row).Entries : [];
        }

        public void Add(RegisterKey register)
        {
            Losses++;
            if (Examples.Count < MaxExamples)
            {
                Examples.Add(DriveInspector.Show(register));
            }
        }
    }
}
