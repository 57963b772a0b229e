using System.Collections.Concurrent;
using Cairn.MinioDrives.Formats;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Memory;

namespace Cairn.MinioDrives.Storage;

/// <summary>Reads one part from its shards, one block at a time.</summary>
/// <remarks>
/// Invariants: a shard is used only if its hash is correct. Parity is read only in place of data shards that are missing or damaged.
/// The choice is made for each block, so damage on many drives is harmless as long as it affects different blocks.
/// </remarks>
internal sealed class ShardReader : IDisposable
{
    private static readonly ConcurrentDictionary<(int Data, int Parity), ReedSolomon> Codes = new();

    private readonly VersionCopy[] _copies;
    private readonly StoredPart _part;
    private readonly ErasureScheme _scheme;
    private readonly (DriveFile File, long Start)?[] _files;

    private ShardReader(VersionCopy[] copies, StoredPart part)
    {
        _part = part;
        _scheme = copies[0].Entry.Scheme;

        // A hash does not cover the shard's index. If a few drives claim another index than their position implies, their files may
        // come from another drive. If most do, MinIO has overwritten the claims, and it goes by the position as well.
        VersionCopy[] confirmed = Array.FindAll(copies, copy => copy.ShardIndex == copy.Entry.ClaimedShard);
        _copies = [.. (confirmed.Length >= _scheme.DataShards ? confirmed : copies).OrderBy(copy => copy.ShardIndex)];
        _files = new (DriveFile, long)?[_copies.Length];
    }

    public static IEnumerable<ReadOnlyMemory<byte>> ReadBlocks(VersionCopy[] copies, StoredPart part)
    {
        using ShardReader reader = new(copies, part);
        ErasureScheme scheme = reader._scheme;
        using PooledBuffer<byte> stripe = BufferPool.Rent(scheme.ComputeShardSize(part.StoredSize) * scheme.TotalShards);
        for (long remaining = part.StoredSize, offset = 0; remaining > 0; remaining -= scheme.BlockSize)
        {
            int shardSize = scheme.ComputeShardSize(remaining);
            reader.ReadStripe(stripe.Span[..(shardSize * scheme.TotalShards)], shardSize, offset);
            offset += HighwayHash.Size + shardSize;
            yield return stripe.Memory[..(int)Math.Min(remaining, scheme.BlockSize)];
        }
    }

    public void Dispose() => Array.ForEach(_files, opened => opened?.File.Dispose());

    private void ReadStripe(Span<byte> stripe, int shardSize, long offset)
    {
        ShardMask present = default;
        string failure = "";
        for (int copy = 0; copy < _copies.Length && present.Count < _scheme.DataShards; copy++)
        {
            int index = _copies[copy].ShardIndex;
            try
            {
                ReadShard(copy, stripe.Slice(index * shardSize, shardSize), offset);
                present = present.With(index);
            }
            catch (Exception error) when (Decoding.IsReadFailure(error))
            {
                failure = $" {_copies[copy].Folder}: {error.Message}";
            }
        }

        if (present.Count < _scheme.DataShards)
        {
            throw new InvalidDataException(
                $"Part {_part.Number} has too few intact shards: {present.Count} of the {_scheme.DataShards} required.{failure} "
                + "Add any missing drives, or restore the object from a backup.");
        }

        Codes.GetOrAdd((_scheme.DataShards, _scheme.ParityShards), shards => ReedSolomon.CreateVandermonde(shards.Data, shards.Parity))
            .Reconstruct(stripe, shardSize, present, ShardMask.All(_scheme.DataShards));
    }

    private void ReadShard(int copy, Span<byte> shard, long offset)
    {
        (DriveFile file, long start) = _files[copy] ??= _copies[copy].OpenShards(_part);
        Span<byte> stored = stackalloc byte[HighwayHash.Size];
        Span<byte> computed = stackalloc byte[HighwayHash.Size];
        file.Fill(stored, start + offset);
        file.Fill(shard, start + offset + stored.Length);
        HighwayHash.Compute(shard, computed);
        if (!stored.SequenceEqual(computed))
        {
            throw new InvalidDataException("The shard has a wrong hash.");
        }
    }
}
