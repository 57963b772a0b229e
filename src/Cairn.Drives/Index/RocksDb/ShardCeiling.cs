using System.Buffers.Binary;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Index.RocksDb;

/// <summary>An upper bound on the clocks of the data IDs in RocksDB.</summary>
/// <remarks>
/// Purpose: a PUT must find out whether its shard already has a row. Its ID is nearly always newer than all drained ones, which
/// answers the question without a search.
/// Invariants: the bound is unknown until a drain finds no newer ID in RocksDB than its own. It only covers keys below the rows of
/// packs, whose prefix is a clock of a far future.
/// Concurrency: one drain at a time raises the bound, before its rows leave the buffer. Any number of threads read it.
/// </remarks>
internal sealed class ShardCeiling(RocksDbHandle handle)
{
    private const ulong Unknown = ulong.MaxValue;

    private static readonly ulong FirstPack = BinaryPrimitives.ReadUInt64BigEndian(PackRow.Key(0));

    private ulong _clock = Unknown;

    /// <summary>Whether RocksDB is known to have no row with this key.</summary>
    public bool IsAbove(ReadOnlySpan<byte> key) => ClockOf(key) > Volatile.Read(ref _clock);

    /// <param name="changes">The changes that are about to be written to RocksDB.</param>
    public void Raise(List<IndexChange> changes)
    {
        ulong newest = 0;
        foreach (IndexChange change in changes)
        {
            if (change is { Family: IndexFamily.Shards, IsDelete: false })
            {
                newest = Math.Max(newest, ClockOf(change.Key.Span));
            }
        }

        if (_clock == Unknown ? newest != 0 && HasNothingAbove(newest) : newest > _clock)
        {
            Volatile.Write(ref _clock, newest);
        }
    }

    // Returns 0 for a key that the bound does not cover.
    private static ulong ClockOf(ReadOnlySpan<byte> key) =>
        key.Length == DataId.Size && BinaryPrimitives.ReadUInt64BigEndian(key) is var clock && clock < FirstPack ? clock : 0;

    private bool HasNothingAbove(ulong clock)
    {
        Span<byte> lower = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(lower, clock + 1);
        try
        {
            using RocksDbCursor cursor = new(handle, null, IndexFamily.Shards, lower, PackRow.Lower);
            return !cursor.MoveNext();
        }
        catch (DriveIoException)
        {
            // The drain does not need the damaged block, and whoever reads one of its rows reports it.
            return false;
        }
    }
}
