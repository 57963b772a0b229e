using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;

namespace Cairn.Drives.Salvage;

/// <summary>Names the rows that the lost records of a log have changed, from the lists of <see cref="RecentKeys"/>.</summary>
internal sealed class LogGapKeys
{
    // For each key, the last record that a list names, and the last intact record.
    private readonly Dictionary<IndexKey, long> _listed = [];
    private readonly Dictionary<IndexKey, long> _intact = [];
    private long _nextSequence;
    private int _lossCount;

    // The start of the earliest gap that no list has covered.
    private long? _gap;

    /// <summary>Call this for each intact record, in order, with the number of losses before it.</summary>
    public void BeginRecord(long sequence, int lossCount)
    {
        NoteLosses(lossCount);
        _nextSequence = sequence + 1;
    }

    /// <summary>Call this for each change of that record. The key must stay unchanged.</summary>
    public void Add(IndexKey key, ReadOnlyMemory<byte> value)
    {
        if (key.Family is IndexFamily.Heads or IndexFamily.Versions)
        {
            _intact[key] = _nextSequence - 1;
        }
        else if (_gap is not null && key.Equals(new IndexKey(IndexFamily.System, RecentKeys.Key)))
        {
            Cover(value);
        }
    }

    /// <returns>The rows whose last change is lost, or null if the lists do not cover all gaps.</returns>
    public IndexKey[]? Finish(int lossCount, SyncedEnd? synced)
    {
        NoteLosses(lossCount);
        if (synced is { } end && end.NextSequence > _nextSequence)
        {
            Cover(end.Keys);
        }

        return _gap is null ? [.. _listed.Where(key => key.Value > _intact.GetValueOrDefault(key.Key, -1)).Select(key => key.Key)] : null;
    }

    private void NoteLosses(int lossCount)
    {
        _gap ??= lossCount > _lossCount ? _nextSequence : null;
        _lossCount = lossCount;
    }

    private void Cover(ReadOnlyMemory<byte> row)
    {
        if (RecentKeys.TryDecode(row) is { } list && list.FirstSequence <= _gap)
        {
            list.Keys.ForEach(change => _listed[change.Key] = change.Sequence);
            _gap = null;
        }
    }
}
