using System.Security.Cryptography;
using Cairn.Benchmarks.Drives;
using Cairn.Drives.Os;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Erasure;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Benchmarks.Minio;

/// <summary>The hashes, the 2+2 coding and the durable writes of a PUT in a bare loop, with one thread for each client.</summary>
/// <remarks>
/// Method: each byte is hashed with MD5, with CRC-64 and, if it is signed, with SHA-256. Each shard gets a CRC-64 and is written to its
/// own file with O_DIRECT. The files and their directories are synced. MD5 fills as many vector lanes as the clients could.
/// Not included: the client, sockets, encryption, copies and metadata.
/// </remarks>
internal sealed class HardwareFloor(Workload row, bool isSigned, string folder)
{
    private const int DataShards = 2;
    private const int Shards = 4;

    private readonly int _pieceBytes = row.PartBytes ?? row.SizeBytes;
    private readonly int _shardBytes = Math.Min(row.SizeBytes / DataShards, 256 << 10);
    private readonly int _lanes = Math.Min(row.Clients, Md5Lanes.LaneCount);
    private int _pieces;
    private int _batches;

    /// <summary>Call this once. The files stay, because removing them would disturb the next measurement.</summary>
    public Task<Rate> MeasureAsync()
    {
        string[] drives = [.. Enumerable.Range(0, Shards).Select(shard => Directory.CreateDirectory($"{folder}/{shard}").FullName)];
        Memory<byte>[] stripes = [.. Enumerable.Range(0, row.Clients).Select(_ => CreateStripe())];
        return Rate.MeasureAsync(async () =>
        {
            await Task.WhenAll(stripes.Select(stripe => Task.Factory.StartNew(
                () => WritePieces(drives, stripe), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
            return row.Operations;
        });
    }

    private unsafe Memory<byte> CreateStripe()
    {
        byte[] bytes = GC.AllocateUninitializedArray<byte>((Shards * _shardBytes) + DirectBuffers.BlockSize, pinned: true);
        RandomNumberGenerator.Fill(bytes);
        fixed (byte* start = bytes)
        {
            return bytes.AsMemory(DirectBuffers.BlockSize - (int)((nuint)start % DirectBuffers.BlockSize), Shards * _shardBytes);
        }
    }

    private void WritePieces(string[] drives, Memory<byte> stripe)
    {
        int total = row.Operations * (row.SizeBytes / _pieceBytes);
        for (int piece = Interlocked.Increment(ref _pieces); piece <= total; piece = Interlocked.Increment(ref _pieces))
        {
            SafeFileHandle[] files = [.. drives.Select(drive => File.OpenHandle($"{drive}/{piece}", FileMode.CreateNew, FileAccess.Write))];
            try
            {
                WritePiece(files, stripe);
                Array.ForEach(files, LinuxCalls.SyncContent);
                Array.ForEach(drives, LinuxCalls.SyncDirectory);
            }
            finally
            {
                Array.ForEach(files, file => file.Dispose());
            }
        }
    }

    private void WritePiece(SafeFileHandle[] files, Memory<byte> stripe)
    {
        foreach (SafeFileHandle file in files)
        {
            LinuxCalls.TakeBlocks(file, _pieceBytes / DataShards);
            _ = LinuxCalls.TrySetDirect(file, isDirect: true);
        }

        for (long offset = 0; offset < _pieceBytes / DataShards; offset += _shardBytes)
        {
            Hash(stripe[..(DataShards * _shardBytes)]);
            ReedSolomon.Get(DataShards, Shards - DataShards).Encode(stripe.Span, _shardBytes);
            for (int shard = 0; shard < Shards; shard++)
            {
                ReadOnlySpan<byte> bytes = stripe.Span.Slice(shard * _shardBytes, _shardBytes);
                _ = Crc64Nvme.Compute(bytes);
                RandomAccess.Write(files[shard], bytes, offset);
            }
        }
    }

    private void Hash(ReadOnlyMemory<byte> content)
    {
        _ = Crc64Nvme.Compute(content.Span);
        if (isSigned)
        {
            _ = SHA256.HashData(content.Span);
        }

        if (Interlocked.Increment(ref _batches) % _lanes == 0)
        {
            Md5Lanes.HashMany([.. Enumerable.Repeat(content, _lanes)], new byte[_lanes * MD5.HashSizeInBytes]);
        }
    }
}
