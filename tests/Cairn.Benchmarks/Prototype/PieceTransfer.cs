using Cairn.Primitives.Erasure;

namespace Cairn.Benchmarks.Prototype;

/// <summary>Moves the pieces of one client between its connection and four drives, with the code 2+2.</summary>
/// <remarks>The client's thread takes each record through every step, so the record stays in the cache.</remarks>
/// <param name="drives">The first drive is local, and the others may be on other nodes.</param>
internal sealed class PieceTransfer(IShardStream[] drives) : IDisposable
{
    public const int Shards = 4;
    private const int DataShards = 2;

    private static readonly ReedSolomon Code = ReedSolomon.Get(DataShards, Shards - DataShards);

    private readonly ShardRecord[] _records = [.. drives.Select(_ => new ShardRecord())];
    private readonly Memory<byte>[] _data = new Memory<byte>[Shards];

    public void Put(Stream client, long piece, long sizeBytes, Action<ReadOnlyMemory<byte>> hash)
    {
        Array.ForEach(drives, drive => drive.BeginWrite(piece, sizeBytes));
        for (long left = sizeBytes; left > 0;)
        {
            Resize(left);
            for (int shard = 0; shard < DataShards; shard++)
            {
                Memory<byte> content = _data[shard][..(int)Math.Min(left, _data[shard].Length)];
                client.ReadExactly(content.Span);
                hash(content);
                left -= content.Length;
            }

            Code.Encode(_data);
            for (int shard = 0; shard < Shards; shard++)
            {
                _records[shard].WriteChecksums();
                DriveOf(piece, shard).Write(_records[shard]);
            }
        }

        Task.WaitAll(drives.Select(drive => Task.Run(drive.EndWrite)));
    }

    public void Get(Stream client, long piece, long sizeBytes)
    {
        // Local parity replaces a data shard of another node.
        int local = (int)(piece % Shards);
        int second = drives[1] is LinkShardStream && local >= DataShards ? local : 1;
        DriveOf(piece, 0).BeginRead(piece, sizeBytes);
        DriveOf(piece, second).BeginRead(piece, sizeBytes);
        for (long left = sizeBytes; left > 0;)
        {
            Resize(left);
            DriveOf(piece, 0).Read(_records[0]);
            DriveOf(piece, second).Read(_records[second]);
            if (second != 1)
            {
                Code.Reconstruct(_data, present: new ShardMask(1u | (1u << second)), wanted: new ShardMask(1u << 1));
            }

            for (int shard = 0; shard < DataShards; shard++)
            {
                int length = (int)Math.Min(left, _data[shard].Length);
                client.Write(_data[shard].Span[..length]);
                left -= length;
            }
        }
    }

    public void Dispose() => Array.ForEach(drives, drive => drive.Dispose());

    private IShardStream DriveOf(long piece, int shard) => drives[(shard + Shards - (piece % Shards)) % Shards];

    private void Resize(long remainingBytes)
    {
        for (int shard = 0; shard < Shards; shard++)
        {
            _records[shard].Length = ShardRecord.LengthFor(remainingBytes);
            _data[shard] = _records[shard].Data;
        }
    }
}
