using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>The writes to one bucket that this node has admitted and that no count has seen yet.</summary>
/// <remarks>Concurrency: any thread.</remarks>
internal sealed class QuotaLedger
{
    /// <summary>Beyond so many, the finished writes of each range are joined into one.</summary>
    private const int MostClaims = 10_000;

    /// <summary>The log tells of a write long before this. A range that is not stale by then has it, whatever its stamp says.</summary>
    private static readonly TimeSpan LongestLag = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan SettlePeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private List<(byte[] Key, long Bytes, Ballot Stamp, bool Replaces)> _written = [];
    private RangeTable _table = RangeTable.Uncounted;
    private DateTimeOffset _settled;
    private long _writtenBytes;
    private long _reservedBytes;
    private bool _mayHaveReplaced;

    /// <summary>Whether nothing was asked for so long that the ledger can be dropped.</summary>
    public bool IsIdle(DateTimeOffset now)
    {
        lock (_gate)
        {
            return _reservedBytes == 0 && _settled != default && now - _settled > LongestLag;
        }
    }

    /// <summary>Whether bytes fit beside the counted ones and those of this ledger; reserves them if asked.</summary>
    public bool Fits(RangeTable table, long bytes, long quota, bool reserves, DateTimeOffset now)
    {
        lock (_gate)
        {
            Settle(table, now);
            long room = quota - _table.Totals.Bytes - _reservedBytes;
            if (bytes > room - _writtenBytes && _mayHaveReplaced)
            {
                DropReplaced();
            }

            bool fits = bytes <= room - _writtenBytes;
            _reservedBytes += fits && reserves ? bytes : 0;
            return fits;
        }
    }

    /// <summary>The counted bytes and those of the finished writes in this ledger, without reservations.</summary>
    public long Measure(RangeTable table, DateTimeOffset now)
    {
        lock (_gate)
        {
            Settle(table, now);
            if (_mayHaveReplaced)
            {
                DropReplaced();
            }

            return _table.Totals.Bytes + _writtenBytes;
        }
    }

    /// <summary>Ends a reservation.</summary>
    /// <param name="key">Of the object.</param>
    /// <param name="bytes">As reserved.</param>
    /// <param name="stamp">Drawn before the write began; null: the write failed.</param>
    /// <param name="replaces">The bucket keeps no versions, so the write takes the place of earlier ones of its key.</param>
    public void Release(byte[] key, long bytes, Ballot? stamp, bool replaces)
    {
        lock (_gate)
        {
            _reservedBytes -= bytes;
            if (stamp is { } written && !IsCounted(key, written))
            {
                _written.Add((key, bytes, written, replaces));
                _mayHaveReplaced |= replaces;
                _writtenBytes += bytes;
            }

            if (_written.Count > MostClaims)
            {
                DropReplaced();
                _written =
                [
                    .. _written.GroupBy(write => RangeTable.IndexOf(_table.Ranges, write.Key))
                        .Select(same => same.MaxBy(write => write.Stamp) with { Bytes = same.Sum(write => write.Bytes), Replaces = false }),
                ];
            }
        }
    }

    private void Settle(RangeTable table, DateTimeOffset now)
    {
        if (table.Generation > _table.Generation || (now - _settled).Duration() > SettlePeriod)
        {
            (_table, _settled) = (table.Generation > _table.Generation ? table : _table, now);
            _written.RemoveAll(write => IsCounted(write.Key, write.Stamp));
            _writtenBytes = _written.Sum(write => write.Bytes);
        }
    }

    private void DropReplaced()
    {
        // Writes of one key may overlap, so the largest of them may be the one that stays.
        _written =
        [
            .. _written.Where(write => !write.Replaces),
            .. _written.Where(write => write.Replaces).GroupBy(write => Convert.ToHexString(write.Key))
                .Select(same => same.MaxBy(write => write.Stamp) with { Bytes = same.Max(write => write.Bytes) }),
        ];
        (_writtenBytes, _mayHaveReplaced) = (_written.Sum(write => write.Bytes), false);
    }

    private bool IsCounted(byte[] key, Ballot stamp)
    {
        KeyRange range = _table.Ranges[RangeTable.IndexOf(_table.Ranges, key)];
        return range.Counted > stamp || (!range.IsStale && _settled - stamp.Time > LongestLag);
    }
}
