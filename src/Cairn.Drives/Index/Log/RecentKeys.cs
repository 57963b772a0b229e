using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.Log;

/// <summary>Lists, in each record of the log, the heads and versions that the records before it have changed.</summary>
/// <remarks>
/// Purpose: the only drive of a store cannot ask another one what a gap in its log held. If it knows the keys, it can refuse
/// those and serve all others.
/// Invariants: a record stays in the list until a later one has begun a whole block behind it. The first intact record
/// after one damaged block therefore names all keys of the gap. For the end of the log, <see cref="SyncedEnd"/> has the list.
/// Concurrency: the log's writer, which must append every batch that it gets from here.
/// See: docs/design/drive-index.md.
/// </remarks>
/// <param name="firstSequence">The first record that this writer appends, or 0 if the log has no earlier changes.</param>
internal sealed class RecentKeys(long firstSequence)
{
    private const byte Layout = 1;

    private readonly Queue<(long Sequence, long SafeOffset, byte[] Keys)> _recent = [];
    private long _firstSequence = firstSequence;
    private long _offset;

    /// <summary>The key of the list in System.</summary>
    public static byte[] Key { get; } = "log-keys"u8.ToArray();

    /// <summary>The list including the last batch, or null if that batch was not listed.</summary>
    public byte[]? Row { get; private set; }

    /// <summary>Reads a list.</summary>
    /// <returns>The first record that it covers, and its keys with their records. It is null if the row is unreadable.</returns>
    public static (long FirstSequence, List<(long Sequence, IndexKey Key)> Keys)? TryDecode(ReadOnlyMemory<byte> row)
    {
        if (!RowSeal.IsIntact(IndexFamily.System, Key, row.Span) || row.Span[0] != Layout)
        {
            return null;
        }

        ByteReader reader = RowFormat.Reader(row[1..^RowSeal.Size]);
        long first = reader.Number();
        List<(long, IndexKey)> keys = [];
        while (!reader.IsAtEnd)
        {
            keys.Add((reader.Number(), new IndexKey((IndexFamily)reader.Byte(), reader.Bytes().ToArray())));
        }

        return (first, keys);
    }

    /// <summary>Returns the batch together with the list, if it needs one. The given batch is not changed.</summary>
    /// <param name="batch">The batch to write.</param>
    /// <param name="original">The same batch without the heads that it only repeats.</param>
    /// <param name="sequence">The number of its record.</param>
    public IndexBatch AddTo(IndexBatch batch, IndexBatch original, long sequence)
    {
        if (!original.IsOfOnlyDrive)
        {
            // The few batches of an opening change no register, so they do not interrupt the list.
            if (SizeOfKeys(original, sequence) > 0)
            {
                _recent.Clear();
                _firstSequence = sequence + 1;
                Row = null;
            }

            return batch;
        }

        IndexBatch longer = new();
        for (int i = 0; i < batch.Changes.Count; i++)
        {
            longer.Add(batch.Changes[i]);
        }

        longer.Put(IndexFamily.System, Key, Row ?? Encode());
        while (_recent.TryPeek(out var oldest) && oldest.SafeOffset <= _offset)
        {
            _firstSequence = _recent.Dequeue().Sequence + 1;
        }

        _offset += LogRecord.SizeOf(longer);
        if (EncodeKeys(original, sequence) is [_, ..] keys)
        {
            _recent.Enqueue((sequence, _offset + LogSectors.BlockBytes, keys));
        }

        Row = Encode();
        return longer;
    }

    private static bool IsListed(IndexChange change) => change.Family is IndexFamily.Heads or IndexFamily.Versions;

    private static int SizeOfKeys(IndexBatch batch, long sequence)
    {
        int size = 0;
        for (int i = 0; i < batch.Changes.Count; i++)
        {
            int length = batch.Changes[i].Key.Length;
            size += IsListed(batch.Changes[i]) ? ByteWriter.SizeOfNumber(sequence) + 1 + ByteWriter.SizeOfNumber(length) + length : 0;
        }

        return size;
    }

    private static byte[] EncodeKeys(IndexBatch batch, long sequence)
    {
        byte[] keys = new byte[SizeOfKeys(batch, sequence)];
        ByteWriter writer = new(keys);
        for (int i = 0; i < batch.Changes.Count; i++)
        {
            if (batch.Changes[i] is var change && IsListed(change))
            {
                writer.Number(sequence);
                writer.Byte((byte)change.Family);
                writer.Bytes(change.Key.Span);
            }
        }

        return keys;
    }

    private byte[] Encode()
    {
        int size = 1 + ByteWriter.SizeOfNumber(_firstSequence) + RowSeal.Size;
        foreach ((_, _, byte[] keys) in _recent)
        {
            size += keys.Length;
        }

        byte[] row = new byte[size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Number(_firstSequence);
        foreach ((_, _, byte[] keys) in _recent)
        {
            writer.Raw(keys);
        }

        RowSeal.Write(IndexFamily.System, Key, row);
        return row;
    }
}
