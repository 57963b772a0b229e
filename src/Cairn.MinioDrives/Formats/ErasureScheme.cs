namespace Cairn.MinioDrives.Formats;

/// <summary>How a version is divided into shards. MinIO chooses the parity for each version.</summary>
internal readonly record struct ErasureScheme(int DataShards, int ParityShards, int BlockSize)
{
    /// <summary>The size of MinIO's largest erasure set.</summary>
    public const int MaxShards = 16;

    /// <summary>The block size of old releases. Current ones use 1 MiB.</summary>
    private const int MaxBlockSize = 10 << 20;

    public int TotalShards => DataShards + ParityShards;

    public bool IsValid => DataShards is > 0 and <= MaxShards && ParityShards >= 0 && ParityShards <= DataShards
        && BlockSize is > 0 and <= MaxBlockSize;

    public int ComputeShardSize(long remainingBytes) => (int)((Math.Min(remainingBytes, BlockSize) + DataShards - 1) / DataShards);
}
