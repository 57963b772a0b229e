using System.Collections.Concurrent;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Healing;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Scanning;

/// <summary>Makes an abandoned value safe if it is chosen, but lacks the spare shards that its commit needs.</summary>
/// <remarks>
/// Invariants: the previous value stays until this one has more parity. If this one has become unreadable, the previous
/// value is kept for an operator before the commit drops it.
/// Failure: the value stays pending, so PendingWatch finds it again.
/// Concurrency: one caller. Re-encoding a large value takes minutes, so the work runs in the background.
/// See: docs/design/commit-proof.md, "Spare shards".
/// </remarks>
internal sealed class HeldCommits(StoreEngine engine, ExtraParity parity, Job job)
{
    /// <summary>A slow node re-encodes at this speed, which is also what the plans of layout changes assume.</summary>
    private const double BytesPerSecond = 50_000_000;

    /// <summary>Beyond this number, the caller waits, which bounds the work after a crash with many writes.</summary>
    private const int MaxInBackground = 8;

    /// <summary>Smaller values are cheaper to re-encode twice than to wait for.</summary>
    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(1);

    /// <summary>The value is found again if clients have needed all memory for this long.</summary>
    private static readonly TimeSpan MemoryTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(RegisterKey Key, VersionId Slot), bool> _running = new();

    /// <summary>Whether the slot's value is being finished. Settling it meanwhile would compete with the swap.</summary>
    public bool IsRunning(RegisterKey key, VersionId slot) => _running.ContainsKey((key, slot));

    /// <param name="held">The round that has chosen the value.</param>
    /// <param name="waited">How long each node that goes first has had to add the parity, including the writer.</param>
    /// <param name="stopping">Ends the work.</param>
    public async ValueTask StartAsync(AcceptRound held, TimeSpan waited, CancellationToken stopping)
    {
        Proposal value = held.Proposal;
        long sizeBytes = engine.PiecesOf(value.Key, value.Body, value.Data).Sum(piece => piece.Size);
        if (waited + MinWait < TimeSpan.FromSeconds(sizeBytes / BytesPerSecond))
        {
            return;
        }

        if (_running.Count >= MaxInBackground)
        {
            await FinishAsync(held, sizeBytes, stopping);
        }
        else if (_running.TryAdd((value.Key, value.Slot), true))
        {
            engine.Background.Start(RunAsync);
        }

        async Task RunAsync(CancellationToken token)
        {
            try
            {
                await job.TryAsync(value.Key, () => FinishAsync(held, sizeBytes, token), token);
            }
            finally
            {
                _running.TryRemove((value.Key, value.Slot), out _);
            }
        }
    }

    private async ValueTask FinishAsync(AcceptRound held, long sizeBytes, CancellationToken stopping)
    {
        // This work restores redundancy, so it has the same priority as a client.
        TransferMemory transfers = new(engine, hasOtherNodes: engine.Drives.Any(drive => !drive.IsOwn));
        using MemoryLease? memory = await engine.Environment.Memory.LargeRequests.TryReserveAsync(
            transfers.EstimateRecoding(sizeBytes), MemoryTimeout, isLowPriority: false, stopping);
        if (memory is null)
        {
            return;
        }

        Proposal value = held.Proposal;
        bool isFinished = engine.Records.CanParse(value.Key.Space, value.ToValue()) && await TryAddParityAsync(held, stopping);
        if (!isFinished && await new LostShards(engine).TryRecordAsync(held.Partition, value, stopping))
        {
            held.ReleaseCommit();
        }
    }

    private async ValueTask<bool> TryAddParityAsync(AcceptRound held, CancellationToken stopping)
    {
        RegisterKey key = held.Proposal.Key;
        if (key.Space == RegisterSpace.Objects)
        {
            bool isEncrypted = VersionRecordCodec.DecodeFields(held.Proposal.Body.Span).Encryption is not null;
            return await parity.TryAddAsync(held, isEncrypted, stopping);
        }

        (string name, string uploadId) = RegisterNames.ParseUpload(key.Name.Span[..^RegisterNames.PartNumberSize]);
        ObjectResult<HeldUpload> upload = await new UploadRegisters(engine.Quorum).ReadAsync(key.Bucket, name, uploadId, stopping);
        if (upload is { IsOk: true, Value.Record: { State: UploadState.Open } open })
        {
            return await parity.TryAddAsync(held, open.Fields.Encryption is not null, stopping);
        }

        if (!upload.IsOk && upload.Error != ObjectError.NoSuchUpload)
        {
            return false;
        }

        // A completion must find the pieces that it has planned with, and the parts of an ended upload are of no use.
        held.ReleaseCommit();
        return true;
    }
}
