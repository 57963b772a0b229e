using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Benchmarks.Prototype;

/// <summary>Keeps each shard in a file. Like Cairn, it writes shards of 1 MiB and more with O_DIRECT.</summary>
internal sealed class FileShardStream(string folder) : IShardStream
{
    private const int DirectShardBytes = 1 << 20;

    private SafeFileHandle? _file;
    private long _offset;

    public void BeginWrite(long piece, long pieceBytes)
    {
        SafeFileHandle file = Open(piece, FileMode.CreateNew, FileAccess.Write);
        long shardBytes = pieceBytes / 2;
        if (shardBytes >= DirectShardBytes)
        {
            LinuxCalls.TakeBlocks(file, shardBytes + (shardBytes / ShardRecord.MaxDataBytes * ShardRecord.BlockBytes));
            _ = LinuxCalls.TrySetDirect(file, isDirect: true);
        }
    }

    public void Write(ShardRecord record)
    {
        RandomAccess.Write(_file!, record.Stored, _offset);
        _offset += record.Stored.Length;
    }

    public void EndWrite()
    {
        LinuxCalls.SyncContent(_file!);
        LinuxCalls.SyncDirectory(folder);
    }

    public void BeginRead(long piece, long pieceBytes) => Open(piece, FileMode.Open, FileAccess.Read);

    public void Read(ShardRecord record)
    {
        _offset += RandomAccess.Read(_file!, record.Stored, _offset);
        record.Verify();
    }

    public void Dispose() => _file?.Dispose();

    private SafeFileHandle Open(long piece, FileMode mode, FileAccess access)
    {
        _file?.Dispose();
        _file = File.OpenHandle($"{folder}/{piece}", mode, access, FileShare.ReadWrite, FileOptions.SequentialScan);
        _offset = 0;
        return _file;
    }
}
