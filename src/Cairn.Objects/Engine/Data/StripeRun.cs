using Cairn.Objects.Layout;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Engine.Data;

/// <summary>The same columns of all shards of a few stripes, in memory while they are read.</summary>
/// <remarks>Ownership: one owner disposes the run. Calls to drives borrow it, since a drive that was given up may still fill it.</remarks>
/// <param name="offset">First byte of the columns in every shard.</param>
/// <param name="length">Bytes of each shard.</param>
/// <param name="total">k + m.</param>
internal sealed class StripeRun(long offset, int length, int total) : IDisposable
{
    private readonly BufferGroup _buffers = new();
    private readonly Memory<byte>?[] _shards = new Memory<byte>?[total];
    private readonly Memory<byte>?[] _computed = new Memory<byte>?[total];
    private readonly ulong?[] _arrived = new ulong?[total];
    private readonly ulong?[] _asComputed = new ulong?[total];

    public long Offset => offset;

    public int Length => length;

    /// <summary>The columns will be stored again, so <see cref="Verify"/> must be able to check them.</summary>
    public bool IsChecked { get; init; }

    /// <summary>The place a drive fills with its shard's columns. One caller per shard.</summary>
    public Memory<byte> PlaceOf(int index) => _shards[index] ??= _buffers.Rent(length);

    /// <summary>
    /// A place of its own for columns that are computed: a late drive may still be filling the other one.
    /// </summary>
    public Memory<byte> ComputedPlaceOf(int index) => _computed[index] ??= _buffers.Rent(length);

    /// <summary>The columns of a shard, read or computed.</summary>
    public ReadOnlyMemory<byte> this[int index] => _computed[index] ?? _shards[index] ?? default;

    /// <summary>The same chunk by chunk, which a drive writes from where they are.</summary>
    public ReadOnlyMemory<byte>[] ChunksOf(int index)
    {
        ReadOnlyMemory<byte> columns = this[index];
        ReadOnlyMemory<byte>[] chunks = new ReadOnlyMemory<byte>[
            (columns.Length + StripeGeometry.ChunkSize - 1) / StripeGeometry.ChunkSize];
        for (int chunk = 0; chunk < chunks.Length; chunk++)
        {
            int start = chunk * StripeGeometry.ChunkSize;
            chunks[chunk] = columns[start..Math.Min(start + StripeGeometry.ChunkSize, columns.Length)];
        }

        return chunks;
    }

    /// <summary>Takes the checksum of columns that a drive has just delivered.</summary>
    public void NoteArrived(int index) => Note(_arrived, _shards, index);

    /// <summary>Takes the checksum of columns that have just been computed.</summary>
    public void NoteComputed(int index) => Note(_asComputed, _computed, index);

    /// <summary>Checks that a checked run is still as it was read and computed. Call this after the last step that reads it.</summary>
    /// <exception cref="BufferCorruptedException">It is not.</exception>
    public void Verify()
    {
        for (int index = 0; IsChecked && index < total; index++)
        {
            if (HasChanged(_arrived, _shards, index) || HasChanged(_asComputed, _computed, index))
            {
                throw new BufferCorruptedException("after it was read from the drives");
            }
        }
    }

    /// <summary>
    /// Keeps the memory for a drive that is about to fill it. Null when nobody holds the run any more: a substitute
    /// that was chosen while the round was being decided comes too late, and the memory may be somebody else's.
    /// </summary>
    public IDisposable? TryLend() => _buffers.TryLend();

    public void Dispose() => _buffers.Dispose();

    // A late drive may note its checksum while the run is verified.
    private static bool HasChanged(ulong?[] checksums, Memory<byte>?[] places, int index)
    {
        ulong? expected;
        lock (checksums)
        {
            expected = checksums[index];
        }

        return expected is not null && Crc64Nvme.Compute(places[index]!.Value.Span) != expected;
    }

    private void Note(ulong?[] checksums, Memory<byte>?[] places, int index)
    {
        if (IsChecked)
        {
            ulong checksum = Crc64Nvme.Compute(places[index]!.Value.Span);
            lock (checksums)
            {
                checksums[index] = checksum;
            }
        }
    }
}
