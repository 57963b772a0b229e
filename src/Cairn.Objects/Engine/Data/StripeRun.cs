using System.Buffers;
using Cairn.Drives;
using Cairn.Objects.Layout;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Engine.Data;

/// <summary>The buffers for reading a few stripes: the same byte range ("columns") of each shard.</summary>
/// <remarks>
/// Ownership: one owner disposes the run. Calls to drives borrow it, because an abandoned call may still add to it. A
/// client's connection borrows the chunks that it has yet to send.
/// </remarks>
/// <param name="offset">The offset of the range in each shard.</param>
/// <param name="length">The length of the range in each shard, in bytes.</param>
/// <param name="total">The number of shards (k + m).</param>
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

    /// <summary>Returns the buffer for a shard's columns. Each shard may have only one caller.</summary>
    public Memory<byte> PlaceOf(int index) => _shards[index] ??= _buffers.Rent(length);

    /// <summary>Makes the buffer in which a drive has delivered a shard's columns their place.</summary>
    public void Adopt(int index, ShardBytes columns)
    {
        _buffers.Adopt(columns.Owner);
        _shards[index] = columns.Memory;
    }

    /// <summary>Returns a separate buffer for reconstructed columns, because a late drive may still deliver the shard.</summary>
    public Memory<byte> ComputedPlaceOf(int index) => _computed[index] ??= _buffers.Rent(length);

    /// <summary>The columns of a shard, read or computed.</summary>
    public ReadOnlyMemory<byte> this[int index] => _computed[index] ?? _shards[index] ?? default;

    /// <summary>Appends some columns of a shard to a pipe. A client's connection sends a whole chunk without a copy.</summary>
    /// <remarks>If an opening is given, it decrypts the columns into the pipe.</remarks>
    public void AppendTo(IBufferWriter<byte> pipe, int index, int column, int count, PieceOpening? opening)
    {
        Memory<byte> bytes = (_computed[index] ?? _shards[index])!.Value.Slice(column, count);
        if (opening is null && count == StripeGeometry.ChunkSize && !IsChecked)
        {
            BlockHandover.Append(pipe, _buffers.Lend(bytes));
        }
        else
        {
            pipe.Append(bytes.Span, opening);
        }
    }

    /// <summary>Returns the columns of a shard as chunks, which a drive can write without copying them.</summary>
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

    /// <summary>Records the checksum of columns that a drive has just delivered.</summary>
    public void NoteArrived(int index) => Note(_arrived, _shards, index);

    /// <summary>Records the checksum of columns that have just been reconstructed.</summary>
    public void NoteComputed(int index) => Note(_asComputed, _computed, index);

    /// <summary>
    /// If IsChecked is set, checks that the columns have not changed since they were read or reconstructed. Call this
    /// after the last step that reads them.
    /// </summary>
    /// <exception cref="BufferCorruptedException">The columns have changed.</exception>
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
    /// Keeps the memory for a drive that is about to fill it. Returns null if the run has already been released, so
    /// that the memory may have another owner. This happens to a substitute that was selected while the round was being
    /// decided.
    /// </summary>
    public IDisposable? TryLend() => _buffers.TryLend();

    public void Dispose() => _buffers.Dispose();

    // A late drive may record its checksum while the run is being verified.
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
