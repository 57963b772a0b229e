using Cairn.Drives.Registers;

namespace Cairn.Drives.Index.Log;

/// <summary>Repeats each change of a bucket's or a document's head in the next records of the log.</summary>
/// <remarks>
/// Purpose: all objects of a bucket depend on its head, and all users on one document. Until the next checkpoint, the log
/// holds the only record of such a change, and its accept and its commit usually share a block.
/// Invariants: every record repeats the change until one has begun a whole block behind it. One damaged block can
/// therefore lose the change only together with all later records. A repetition adds no record, and so no sync.
/// Concurrency: the log's writer, which must append every batch that it gets from here.
/// See: docs/design/drive-index.md.
/// </remarks>
internal sealed class RepeatedHeads
{
    private readonly Dictionary<IndexKey, (IndexChange Change, long SafeOffset)> _recent = [];

    // The size of the records so far. Those that are written while nothing is repeated do not count.
    private long _offset;

    /// <summary>Returns the batch together with the repetitions that are due. The given batch is not changed.</summary>
    public IndexBatch AddTo(IndexBatch batch)
    {
        if (_recent.Count == 0 && !HasRepeated(batch))
        {
            return batch;
        }

        IndexChange[] added = [.. batch.Changes.Where(IsRepeated).Select(Copy)];
        Array.ForEach(added, change => _recent.Remove(new IndexKey(change.Family, change.Key)));
        IndexBatch longer = new();
        foreach (IndexChange change in _recent.Values.Select(recent => recent.Change).Concat(batch.Changes))
        {
            longer.Add(change);
        }

        foreach (IndexKey key in _recent.Where(recent => recent.Value.SafeOffset <= _offset).Select(recent => recent.Key).ToArray())
        {
            _recent.Remove(key);
        }

        _offset += LogRecord.SizeOf(longer);
        foreach (IndexChange change in added)
        {
            _recent[new IndexKey(change.Family, change.Key)] = (change, _offset + LogSectors.BlockBytes);
        }

        return longer;
    }

    // This runs for every batch, so it avoids an enumerator.
    private static bool HasRepeated(IndexBatch batch)
    {
        IReadOnlyList<IndexChange> changes = batch.Changes;
        for (int i = 0; i < changes.Count; i++)
        {
            if (IsRepeated(changes[i]))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsRepeated(IndexChange change) =>
        change.Family == IndexFamily.Heads && change.Key.Span is [(byte)RegisterSpace.Buckets or (byte)RegisterSpace.Documents, ..];

    private static IndexChange Copy(IndexChange change) => change with { Key = change.Key.ToArray(), Value = change.Value.ToArray() };
}
