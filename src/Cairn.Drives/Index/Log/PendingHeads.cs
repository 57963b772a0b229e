using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.Log;

/// <summary>Tracks the pending heads in RocksDB, and stores their keys with each checkpoint.</summary>
/// <remarks>
/// Purpose: the stored keys and the replayed log together name every pending head, so a crash needs no scan.
/// Invariants: the row is valid only with the checkpoint that it was written with. An older release that opens a
/// crashed index deletes that checkpoint (<see cref="LogStamp"/>). After a clean shutdown there is no log to do that,
/// and the log's sequence numbers start again. Its writes then leave log files or raise RocksDB's sequence number.
/// Concurrency: one caller at a time.
/// See: docs/design/drive-index.md.
/// </remarks>
/// <param name="isPending">Returns whether a row of Heads has a pending value.</param>
internal sealed class PendingHeads(Func<ReadOnlyMemory<byte>, bool> isPending)
{
    private const byte Layout = 1;

    // Each checkpoint rewrites the row, so it must stay far smaller than a log file.
    private const int MaxKeyBytes = 4 << 20;

    private readonly HashSet<IndexKey> _keys = [];

    public static byte[] Key { get; } = "log-pending"u8.ToArray();

    /// <summary>Loads the stored keys. Call this before the log is replayed.</summary>
    /// <param name="row">The stored row, or null.</param>
    /// <param name="log">The log that continues the index.</param>
    /// <param name="sequence">RocksDB's latest sequence number.</param>
    /// <returns>False if there is no valid row, as when an older release has written to the index.</returns>
    public bool TryLoad(byte[]? row, LogSelection log, ulong sequence)
    {
        if (log.Checkpoint is not { } checkpoint
            || row is not [Layout, ..]
            || !RowSeal.IsIntact(IndexFamily.System, Key, row))
        {
            return false;
        }

        ByteReader reader = RowFormat.Reader(row.AsMemory(1..^RowSeal.Size));
        bool isOfCheckpoint = reader.Bytes().SequenceEqual(checkpoint.Encode());
        bool isUnchanged = reader.BigEndian64() == sequence && log.Replayed.Length == 0;
        if (!isOfCheckpoint || !(checkpoint.NeedsFile || isUnchanged))
        {
            return false;
        }

        while (!reader.IsAtEnd)
        {
            _keys.Add(new IndexKey(IndexFamily.Heads, reader.Bytes().ToArray()));
        }

        return true;
    }

    /// <summary>Reads the keys from an intact row, for a repair.</summary>
    /// <returns>Null if the row was not written with this checkpoint.</returns>
    public static HashSet<IndexKey>? TryDecode(byte[] row, ReadOnlySpan<byte> checkpoint)
    {
        ByteReader reader = RowFormat.Reader(row.AsMemory(1..^RowSeal.Size));
        if (row[0] != Layout || !reader.Bytes().SequenceEqual(checkpoint))
        {
            return null;
        }

        reader.BigEndian64();
        HashSet<IndexKey> keys = [];
        while (!reader.IsAtEnd)
        {
            keys.Add(new IndexKey(IndexFamily.Heads, reader.Bytes().ToArray()));
        }

        return keys;
    }

    /// <summary>Notes changes that were written to RocksDB.</summary>
    public void Apply(List<IndexChange> changes)
    {
        foreach (IndexChange change in changes)
        {
            if (change.Family != IndexFamily.Heads)
            {
                continue;
            }

            if (!change.IsDelete && isPending(change.Value))
            {
                _keys.Add(new IndexKey(IndexFamily.Heads, change.Key.ToArray()));
            }
            else if (_keys.Count != 0)
            {
                _keys.Remove(new IndexKey(IndexFamily.Heads, change.Key));
            }
        }
    }

    public byte[][] List() => [.. _keys.Select(key => key.Bytes.ToArray())];

    /// <summary>Returns the change that stores the keys. If they are too many, it deletes the row instead.</summary>
    /// <param name="checkpoint">The checkpoint that is written in the same batch.</param>
    /// <param name="sequence">RocksDB's sequence number after that batch.</param>
    public IndexChange Encode(LogCheckpoint checkpoint, ulong sequence)
    {
        if (_keys.Sum(key => (long)key.Bytes.Length) > MaxKeyBytes)
        {
            return new IndexChange(IndexFamily.System, Key, default, true);
        }

        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        writer.Byte(Layout);
        writer.Bytes(checkpoint.Encode());
        writer.BigEndian64(sequence);
        foreach (IndexKey key in _keys)
        {
            writer.Bytes(key.Bytes.Span);
        }

        writer.Raw(stackalloc byte[RowSeal.Size]);
        byte[] row = writer.Detach();
        RowSeal.Write(IndexFamily.System, Key, row);
        return new IndexChange(IndexFamily.System, Key, row, false);
    }
}
