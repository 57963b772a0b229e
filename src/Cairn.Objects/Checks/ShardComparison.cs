using Cairn.Drives;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Erasure;

namespace Cairn.Objects.Checks;

/// <summary>Reads all shards of one piece side by side, and tests whether they belong to the same bytes.</summary>
/// <remarks>
/// Purpose: an ordinary read stops at k shards, so it never notices that one of the others is wrong.
/// A shard that is misplaced or cannot be read is left out: the check of its drive reports or replaces it. A shard whose
/// position is unknown takes part only if the others are too few, because reads then use it too.
/// A piece that is older than some positions of its partition may have further parity shards there, which count too.
/// </remarks>
internal sealed class ShardComparison(Partition partition, DataPiece piece) : IAsyncDisposable
{
    /// <summary>One step holds twice this many bytes of each shard in memory.</summary>
    private const int StepBytes = 4 * StripeGeometry.ChunkSize;

    private readonly StripeGeometry _geometry = new(piece.Size, piece.Code.DataShards);
    private readonly ErasureCode _code = piece.Code.ExtendTo(partition.Width);
    private readonly IShardReader?[] _readers = new IShardReader?[partition.Width];
    private readonly ShardBytes?[] _read = new ShardBytes?[partition.Width];
    private readonly byte[]?[] _computed = new byte[]?[partition.Width];
    private readonly Crc64Nvme[] _checksums = new Crc64Nvme[partition.Width];
    private bool _admitsGuesses;

    /// <summary>The sources are the first k readable shards, and these come first.</summary>
    public PositionSet Preferred { get; init; }

    /// <summary>The shards of which at least a part was read.</summary>
    public PositionSet Read { get; private set; }

    /// <summary>The shards that were read completely, and are what the sources imply.</summary>
    public PositionSet Agreeing { get; private set; } = partition.All;

    /// <summary>The shards that differ from what the sources imply.</summary>
    public PositionSet Differing { get; private set; }

    /// <summary>Whether the sources imply that the last stripe is not filled up with zeros, so that one is wrong.</summary>
    public bool HasWrongPadding { get; private set; }

    /// <summary>Whether one of these shards has the same bytes as another one of those.</summary>
    public bool HasCopy(PositionSet these, PositionSet those) => Enumerable.Range(0, partition.Width).Any(
        first => these.Contains(first) && Enumerable.Range(0, partition.Width).Any(
            second => second != first && those.Contains(second) && _checksums[first].Value == _checksums[second].Value));

    /// <summary>Passes the stored bytes on in order, as the sources give them.</summary>
    /// <returns>False if fewer than k shards could be read somewhere.</returns>
    public async ValueTask<bool> RunAsync(Action<ReadOnlySpan<byte>> take, WorkPace pace, CancellationToken cancellationToken)
    {
        int[] positions = [.. Enumerable.Range(0, partition.Width)];
        await Task.WhenAll(positions.Select(OpenAsync));
        _admitsGuesses = positions.Count(position => _readers[position] is { } reader && !IsMisplaced(position, reader)) < _code.DataShards;
        for (long offset = 0; offset < _geometry.ShardLength; offset += StepBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            int length = (int)Math.Min(StepBytes, _geometry.ShardLength - offset);
            bool[] isRead = await Task.WhenAll(positions.Select(position => TryReadAsync(position, offset, length)));
            int[] present = [.. positions.Where(position => isRead[position]).OrderBy(position => !Preferred.Contains(position))];
            if (present.Length < _code.DataShards)
            {
                return false;
            }

            Memory<byte>[] shards = Compute(present[.._code.DataShards], length);
            Compare(shards, present);
            PassOn(shards, offset, take);
            ReleaseStep();
            await pace.RestAsync((long)length * present.Length, cancellationToken);
        }

        return true;
    }

    public async ValueTask DisposeAsync()
    {
        ReleaseStep();
        foreach (IShardReader reader in _readers.OfType<IShardReader>())
        {
            await reader.DisposeAsync();
        }
    }

    private async Task OpenAsync(int position)
    {
        DriveResult<IShardReader> opened = await partition.Drives[position].OpenShardAsync(piece.Id);
        _readers[position] = opened.IsOk ? opened.Value : null;
    }

    private bool IsMisplaced(int position, IShardReader reader) => partition.Drives[position].IsMisplaced(reader);

    private async Task<bool> TryReadAsync(int position, long offset, int length)
    {
        if (_readers[position] is not { } reader
            || reader.Length != _geometry.ShardLength
            || (IsMisplaced(position, reader) && !(_admitsGuesses && reader.Label == ShardLabel.Unknown)))
        {
            return false;
        }

        DriveResult<ShardBytes> read = await partition.Drives[position].FetchShardAsync(reader, offset, length);
        _read[position] = read.IsOk ? read.Value : null;
        return _read[position]?.Memory.Length == length;
    }

    private void Compare(Memory<byte>[] expected, int[] present)
    {
        PositionSet read = default;
        foreach (int position in present)
        {
            ReadOnlySpan<byte> bytes = _read[position]!.Value.Memory.Span;
            read = read.With(position);
            _checksums[position].Append(bytes);
            Differing = bytes.SequenceEqual(expected[position].Span) ? Differing : Differing.With(position);
        }

        Read |= read;
        Agreeing &= read - Differing;
    }

    private void ReleaseStep()
    {
        Array.ForEach(_read, bytes => bytes?.Owner.Dispose());
        Array.Clear(_read);
    }

    /// <returns>All shards: the sources as they were read, and the others computed from them.</returns>
    private Memory<byte>[] Compute(int[] sources, int length)
    {
        PositionSet known = sources.Aggregate(PositionSet.None, (set, position) => set.With(position));
        Memory<byte>[] shards = new Memory<byte>[partition.Width];
        for (int position = 0; position < shards.Length; position++)
        {
            // No step is longer than an earlier one.
            shards[position] = known.Contains(position)
                ? _read[position]!.Value.Memory
                : (_computed[position] ??= new byte[length]).AsMemory(0, length);
        }

        ReedSolomon.Get(_code.DataShards, _code.ParityShards).Reconstruct(
            shards, new ShardMask(known.Bits), new ShardMask(PositionSet.First(shards.Length).Bits));
        return shards;
    }

    private void PassOn(Memory<byte>[] shards, long offset, Action<ReadOnlySpan<byte>> take)
    {
        for (int column = 0; column < shards[0].Length; column += StripeGeometry.ChunkSize)
        {
            long stripe = (offset + column) / StripeGeometry.ChunkSize;
            int chunk = _geometry.ChunkLengthOf(stripe);
            for (int shard = 0; shard < _code.DataShards; shard++)
            {
                ReadOnlySpan<byte> bytes = shards[shard].Span.Slice(column, chunk);
                int payload = Math.Clamp(_geometry.PayloadOf(stripe) - (shard * chunk), 0, chunk);
                take(bytes[..payload]);
                HasWrongPadding |= bytes[payload..].ContainsAnyExcept((byte)0);
            }
        }
    }
}
