using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Engine.Data;

/// <summary>Estimates how much memory a transfer holds at its peak, so that a request can reserve it first.</summary>
/// <remarks>
/// In a cluster, a request also reserves the memory that its shards use on the other nodes. If all nodes are equally
/// busy, each node then uses as much memory for the others as it has reserved on their behalf. A node that is less busy
/// has correspondingly more to spare.
/// </remarks>
public sealed class TransferMemory
{
    /// <summary>
    /// How far a copy reads ahead in its source. It is enough to fill the next batch while the current one is encoded.
    /// </summary>
    internal const int CopyReadAheadBytes = 1 << 20;

    /// <summary>The largest buffer that a drive keeps for one open shard.</summary>
    private const int DriveBufferBytes = 512 << 10;

    private readonly StoreEngine _engine;
    private readonly int _shardBytes;
    private readonly bool _hasOtherNodes;

    internal TransferMemory(StoreEngine engine, bool hasOtherNodes)
    {
        _engine = engine;
        _hasOtherNodes = hasOtherNodes;
        _shardBytes = DriveBufferBytes + (hasOtherNodes ? engine.Environment.Memory.ShardWindowBytes : 0);
    }

    /// <summary>
    /// The estimate for opening an object of unknown size. A small object arrives together with its record.
    /// </summary>
    public long Opening => (long)Code.Total * _engine.Options.InlineShardLimit;

    /// <summary>The estimate for writing the largest object that is stored inline with its record.</summary>
    public long LargestInlineWrite => EstimateWrite((long)Code.DataShards * _engine.Options.InlineShardLimit);

    /// <summary>The estimate for a copy of any size.</summary>
    public long Copying => EstimateRead(long.MaxValue) + CopyReadAheadBytes + EstimateWrite(null);

    /// <summary>Returns the estimate for re-encoding a piece of this size.</summary>
    internal long EstimateRecoding(long sizeBytes) =>
        EstimateRead(sizeBytes) + Math.Min(sizeBytes, CopyReadAheadBytes) + EstimateWrite(sizeBytes);

    private ErasureCode Code => _engine.Layout.Standard;

    /// <summary>Returns how many stripes a transfer of this size reads or writes in one step.</summary>
    internal static int CountStripes(MemoryBudget memory, ErasureCode code, long sizeBytes)
    {
        int stripeBytes = code.DataShards * StripeGeometry.ChunkSize;
        return (int)Math.Clamp(memory.StepBytes / stripeBytes, 1, (sizeBytes / stripeBytes) + 1);
    }

    /// <param name="sizeBytes">The size of the body; null if it is not known.</param>
    public long EstimateWrite(long? sizeBytes)
    {
        long size = sizeBytes ?? long.MaxValue;
        if (IsInline(size))
        {
            // The data exists three times: as shards, as the index rows that hold them, and as records in the index's
            // log.
            return 3 * size * Code.Total / SmallPieces.GetCode(_engine.Layout, Code, size).DataShards;
        }

        long payload = GetStepPayload(size);
        long batches = Math.Min((size / payload) + 1, BatchPipeline.MaxInFlight + 1);
        return ((batches * payload / Code.DataShards) + _shardBytes) * Code.Total;
    }

    /// <param name="sizeBytes">The length of the range that is read.</param>
    public long EstimateRead(long sizeBytes)
    {
        if (IsInline(sizeBytes))
        {
            return Opening;
        }

        // One run is read while another one is sent, and the destination may hold a copy of the second.
        // In a cluster, up to half of a run is computed from local parity, which needs buffers of its own.
        long run = Math.Min(sizeBytes, GetStepPayload(sizeBytes));
        return (3 * run) + (_hasOtherNodes ? run / 2 : 0) + ((long)Code.DataShards * _shardBytes / 2);
    }

    private long GetStepPayload(long sizeBytes) =>
        (long)CountStripes(_engine.Environment.Memory, Code, sizeBytes) * Code.DataShards * StripeGeometry.ChunkSize;

    private bool IsInline(long size) => size <= (long)Code.DataShards * _engine.Options.InlineShardLimit;
}
