using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Swaps;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Recoding;

/// <summary>Re-encodes the data of one version or part with the erasure code of the layout.</summary>
/// <remarks>
/// Steps: (1) Read the slot, and find the code of its storage class. (2) Copy the stored bytes of the outdated pieces
/// to every position, under new data IDs. (3) Swap the pieces if the slot still has the data IDs that were read. The
/// new record is derived from the one that the slot has then, so a concurrent change of tags or locks is kept.
/// Invariants: the version keeps its slot, its birth and everything that clients see, and the change log gets no note.
/// A part is swapped only while its upload is open, so that a completion finds the pieces that it has planned with.
/// Failure: the staged shards are removed, unless the outcome of the swap is unknown.
/// Concurrency: any caller. Of two callers for one slot, the first swap wins.
/// See: docs/design/code-change.md.
/// </remarks>
/// <param name="engine">The store's engine.</param>
internal sealed class Recoder(StoreEngine engine)
{
    private const long Mebibyte = 1 << 20;

    // Smaller shards cannot keep a drive full for long, so they are staged without a check of the free space.
    private const long LargeShardBytes = 4 * Mebibyte;

    // Clients get memory first. The caller tries again later if they have needed all of it for this long.
    private static readonly TimeSpan MemoryTimeout = TimeSpan.FromSeconds(30);

    // Within this time, inline shards cannot use up the space that a full drive still keeps free.
    private static readonly TimeSpan UsageLifetime = TimeSpan.FromSeconds(1);

    private readonly UploadRegisters _uploads = new(engine.Quorum);
    private long? _surveyed;

    /// <summary>
    /// Whether a listed entry may have data in another code. A part does not record its storage class, so the result
    /// may be true for a part that needs no work.
    /// </summary>
    public bool IsOutdated(RegisterKey key, RegisterEntry entry)
    {
        if (entry.IsRemoved || entry.Data.Count == 0 || key.Space == RegisterSpace.Fallbacks)
        {
            return false;
        }

        try
        {
            IReadOnlyList<DataPiece> pieces = engine.Records.GetPieces(key.Space, entry.Body);
            if (key.Space == RegisterSpace.Objects)
            {
                return Differ(pieces, CodeOf(VersionRecordCodec.DecodeHead(entry.Body.Span).StorageClass));
            }

            return Differ(pieces, CodeOf(StorageClasses.Standard))
                || Differ(pieces, CodeOf(StorageClasses.ReducedRedundancy));
        }
        catch (RecordFormatException)
        {
            // RecodeAsync reports the problem, so that it does not end the caller's scan.
            return true;
        }
    }

    /// <summary>Whether a record is of a version with fewer data shards than its storage class has.</summary>
    public bool HasExtraParity(RegisterKey key, ReadOnlyMemory<byte> body)
    {
        IReadOnlyList<DataPiece> pieces =
            key.Space == RegisterSpace.Objects && !body.IsEmpty ? engine.Records.GetPieces(key.Space, body) : [];
        if (pieces.Count == 0)
        {
            return false;
        }

        try
        {
            ErasureCode code = CodeOf(VersionRecordCodec.DecodeHead(body.Span).StorageClass);
            return pieces.Any(piece => piece.Code.DataShards < SmallPieces.GetCode(engine.Layout, code, piece.Size).DataShards);
        }
        catch (RecordFormatException)
        {
            // Such a version cannot be re-encoded, and its readers report it.
            return false;
        }
    }

    /// <summary>Re-encodes the value of a slot, if it has data in another code.</summary>
    /// <exception cref="RecordFormatException">The record is malformed, or a newer release wrote it.</exception>
    public async ValueTask<RecodeOutcome> RecodeAsync(
        RegisterKey key, VersionId slot, CancellationToken cancellationToken)
    {
        // (1) Inline shards that arrive with the record do not say whether they have a proof, so they are opened like files.
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            key, slot, withInline: false, cancellationToken);
        if (!read.IsOk)
        {
            return new RecodeOutcome(RecodeVerdict.Unavailable);
        }

        if (read.Value.Slot is not { Data.Count: > 0 } value)
        {
            return new RecodeOutcome(RecodeVerdict.Nothing);
        }

        if (key.Space == RegisterSpace.Fallbacks)
        {
            // The value is re-encoded like a late write if an operator reverts to it.
            return new RecodeOutcome(RecodeVerdict.Nothing);
        }

        if (!engine.Records.CanParse(key.Space, value))
        {
            engine.Losses.Suspect(key, slot);
            return new RecodeOutcome(RecodeVerdict.Lost);
        }

        if (key.Space != RegisterSpace.Objects)
        {
            return await RecodeUploadAsync(key, value, cancellationToken);
        }

        string storageClass = VersionRecordCodec.DecodeHead(value.Body.Span).StorageClass;
        ErasureCode code = CodeOf(storageClass);
        return await RecodeAsync(key, value, code, DescribeAsync, cancellationToken);

        // A change of the code may have begun during the copy, and its scan may have found the old pieces in order.
        async ValueTask<byte[]?> DescribeAsync(RegisterValue present, IReadOnlyList<DataPiece> pieces) =>
            await PendingNotes.ExistAsync(engine, key, present) || CodeOf(storageClass) != code
                ? null
                : EncodeVersion(key, present, pieces);
    }

    /// <summary>Re-encodes the old parts of a planned version, if its completion would have to extend them.</summary>
    /// <remarks>
    /// Extending a part writes more than re-encoding it does, and those shards are of no use afterward. A part that
    /// cannot be re-encoded now is left for the completion to extend.
    /// </remarks>
    public async ValueTask RecodePartsAsync(HeldUpload upload, VersionRecord plan, CancellationToken cancellationToken)
    {
        Partition partition = engine.PartitionOf(upload.Object);
        if (!OlderCodes.NeedsExtension(partition, plan.Pieces))
        {
            return;
        }

        foreach ((PartEntry part, DataPiece piece) in plan.Parts.Zip(plan.Pieces))
        {
            if (piece.Code.Total < partition.Width)
            {
                RegisterKey key = RegisterNames.OfPart(upload.Bucket, upload.Key, upload.UploadId, part.Number);
                await RecodeAsync(key, VersionId.Null, cancellationToken);
            }
        }
    }

    private bool Differ(IReadOnlyList<DataPiece> pieces, ErasureCode code) =>
        pieces.Any(piece => !SmallPieces.HasCode(engine.Layout, piece.Code, code, piece.Size));

    private static byte[] EncodeVersion(RegisterKey key, RegisterValue present, IReadOnlyList<DataPiece> pieces)
    {
        Ballot written = VersionRecordCodec.GetWritten(present);
        VersionRecord record = RecordPieces.DecodeForRecoding(key, present.Body.Span, present.Data, written);
        return VersionRecordCodec.Encode(record with { Pieces = pieces });
    }

    private ErasureCode CodeOf(string storageClass) =>
        engine.Layout.FindWriteCode(storageClass) ?? CodeOf(StorageClasses.Standard);

    /// <summary>
    /// Handles a part, or an upload that refers to the pieces of its parts while it is being completed.
    /// </summary>
    private async ValueTask<RecodeOutcome> RecodeUploadAsync(
        RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        bool isPart = key.Space == RegisterSpace.Parts;
        (string name, string uploadId) = RegisterNames.ParseUpload(
            isPart ? key.Name.Span[..^RegisterNames.PartNumberSize] : key.Name.Span);
        ObjectResult<HeldUpload> found = await _uploads.ReadAsync(key.Bucket, name, uploadId, cancellationToken);
        if (!found.IsOk)
        {
            // The parts of an upload that has ended are about to be removed.
            return new RecodeOutcome(
                found.Error == ObjectError.NoSuchUpload ? RecodeVerdict.Nothing : RecodeVerdict.Unavailable);
        }

        UploadRecord upload = found.Value.Record;
        ErasureCode code = CodeOf(upload.StorageClass);
        if (!Differ(isPart ? engine.PiecesOf(key, value.Body, value.Data) : upload.Pieces, code))
        {
            return new RecodeOutcome(RecodeVerdict.Nothing);
        }

        if (upload.State != UploadState.Open)
        {
            await WithdrawIfAbandonedAsync(found.Value);
            return new RecodeOutcome(RecodeVerdict.Unavailable);
        }

        return await RecodeAsync(key, value, code, DescribeAsync, cancellationToken);

        async ValueTask<byte[]?> DescribeAsync(RegisterValue present, IReadOnlyList<DataPiece> pieces)
        {
            ObjectResult<HeldUpload> again = await _uploads.ReadAsync(key.Bucket, name, uploadId, cancellationToken);
            if (again.Value?.Record.State != UploadState.Open)
            {
                return null;
            }

            return RecordPieces.EncodeRecodedPart(present, pieces[0], upload.Fields.Encryption is not null);
        }
    }

    // A completion whose coordinator has died would block the change until a client touched the upload. A coordinator
    // that is only slow notices the withdrawal and starts again.
    private async ValueTask WithdrawIfAbandonedAsync(HeldUpload upload)
    {
        // The age is measured in ballots, because they can be ahead of the wall clock.
        if (await engine.FollowAsync(upload.Record.Attempt, CancellationToken.None)
            && engine.Clock.Next().Time - upload.Record.Attempt.Time > engine.Options.OperationDeadline)
        {
            await new UploadWithdrawal(engine.Quorum, new UploadRemover(engine)).WithdrawAsync(upload);
        }
    }

    /// <param name="key">The register.</param>
    /// <param name="value">The value as it was read.</param>
    /// <param name="code">The code that its data must have.</param>
    /// <param name="describe">
    /// Returns the body for the slot's present value with the new pieces, or null if the swap must wait.
    /// </param>
    /// <param name="cancellationToken">Cancellation leaves the slot as it is.</param>
    private async ValueTask<RecodeOutcome> RecodeAsync(
        RegisterKey key,
        RegisterValue value,
        ErasureCode code,
        Func<RegisterValue, IReadOnlyList<DataPiece>, ValueTask<byte[]?>> describe,
        CancellationToken cancellationToken)
    {
        await using RecodedPieces recoded = new(engine, key, value, code);
        if (!recoded.IsOutdated)
        {
            return new RecodeOutcome(RecodeVerdict.Nothing);
        }

        // (2)
        if (!recoded.HasEveryDrive)
        {
            return new RecodeOutcome(RecodeVerdict.Unavailable);
        }

        if (await FindShortageAsync(key, recoded.NeededBytesPerDrive, cancellationToken) is { } shortage)
        {
            return new RecodeOutcome(RecodeVerdict.Unavailable) { Reason = shortage };
        }

        using MemoryLease? memory = await ReserveAsync(recoded.Pieces, cancellationToken);
        if (memory is null)
        {
            return new RecodeOutcome(RecodeVerdict.Unavailable);
        }

        RecodeVerdict verdict = await recoded.StageAsync(engine.Pace, cancellationToken);
        if (verdict == RecodeVerdict.Lost && !await IsUnchangedAsync(key, value, cancellationToken))
        {
            // The shards are gone because the value was replaced or removed.
            return new RecodeOutcome(RecodeVerdict.Unavailable);
        }

        if (verdict != RecodeVerdict.Recoded)
        {
            return new RecodeOutcome(verdict);
        }

        if (recoded.IsInline && (await IsAnyDriveFullAsync(key, cancellationToken) || await IsAnyDriveHungAsync(key)))
        {
            return new RecodeOutcome(RecodeVerdict.Unavailable);
        }

        // (3)
        verdict = await SwapAsync(key, value, recoded, describe, cancellationToken);
        return new RecodeOutcome(verdict, verdict == RecodeVerdict.Recoded ? recoded.StagedBytes : 0);
    }

    private async ValueTask<RecodeVerdict> SwapAsync(
        RegisterKey key,
        RegisterValue value,
        RecodedPieces recoded,
        Func<RegisterValue, IReadOnlyList<DataPiece>, ValueTask<byte[]?>> describe,
        CancellationToken cancellationToken)
    {
        bool isProposed = false;
        for (int attempt = 0; attempt < engine.Options.MaxAttempts && recoded.HasEveryDrive; attempt++)
        {
            await engine.Quorum.Settler.PauseAsync(attempt, cancellationToken);

            // The mutation is not canceled, because it would then be unknown whether the staged shards may be removed.
            recoded.IsKept = true;
            ObjectResult<RegisterValue?> written = await engine.Quorum.MutateAsync(
                key, value.Slot, DecideAsync, CancellationToken.None);
            recoded.IsKept = written.Value is not null || written.Error == ObjectError.OutcomeUnknown;
            if (written.IsOk)
            {
                return written.Value is null ? RecodeVerdict.Nothing : RecodeVerdict.Recoded;
            }

            if (written.Error != ObjectError.Conflict)
            {
                return RecodeVerdict.Unavailable;
            }
        }

        return RecodeVerdict.Unavailable;

        async ValueTask<MutationDecision> DecideAsync(ResolvedRegister state, CancellationToken token)
        {
            if (state.Slot is not { } present)
            {
                return MutationDecision.Nothing;
            }

            // The value that has taken the slot may be outdated too, so the caller must look again.
            if (!present.Data.SequenceEqual(value.Data))
            {
                return MutationDecision.Stop(ObjectError.PreconditionFailed);
            }

            // A drive that accepted a losing proposal drops its shard files with it, at any moment. The others could
            // choose a second proposal without that drive, and the old shards would be freed all the same.
            if (isProposed && !recoded.IsInline)
            {
                return MutationDecision.Stop(ObjectError.PreconditionFailed);
            }

            // The swap would make the drives drop the shards of a client's write. PendingWatch clears an abandoned one.
            if (state.IsContested)
            {
                return MutationDecision.Stop(ObjectError.PreconditionFailed);
            }

            if (await describe(present, recoded.Pieces) is not { } body)
            {
                return MutationDecision.Stop(ObjectError.Conflict);
            }

            isProposed = true;
            return MutationDecision.Accept(recoded.DraftOf(body));
        }
    }

    private ValueTask<MemoryLease?> ReserveAsync(IReadOnlyList<DataPiece> pieces, CancellationToken cancellationToken)
    {
        TransferMemory transfers = new(engine, hasOtherNodes: engine.Drives.Any(drive => !drive.IsOwn));
        long bytes = transfers.EstimateRecoding(pieces.Max(piece => piece.Size));
        return engine.Environment.Memory.LargeRequests.TryReserveAsync(
            bytes, MemoryTimeout, isLowPriority: true, cancellationToken);
    }

    private async ValueTask<bool> IsUnchangedAsync(
        RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(
            key, value.Slot, withInline: false, cancellationToken);
        return read.Value?.Slot?.Data.SequenceEqual(value.Data) == true;
    }

    // A full drive would refuse its inline shard only in the swap, which the other drives would choose without it.
    private async ValueTask<bool> IsAnyDriveFullAsync(RegisterKey key, CancellationToken cancellationToken) =>
        await FindDriveAsync(key, usage => usage.IsFull, cancellationToken) is not null;

    // The same holds for a drive that hangs, so a quarantined drive must first complete a write that changes nothing.
    private async ValueTask<bool> IsAnyDriveHungAsync(RegisterKey key)
    {
        foreach (DriveReplica member in engine.PartitionOf(key).Drives.SelectMany(replica => replica.Members))
        {
            if (member.Drive.Timing.IsAside && !await member.Drive.ProbeWritesAsync())
            {
                return true;
            }
        }

        return false;
    }

    // A value exists in both codes until its swap. If it does not fit, every attempt would fill a drive in vain.
    private async ValueTask<string?> FindShortageAsync(RegisterKey key, long bytes, CancellationToken cancellationToken)
    {
        if (bytes < LargeShardBytes || await FindDriveAsync(key, IsTooSmall, cancellationToken) is not { } drive)
        {
            return null;
        }

        return $"needs {bytes / Mebibyte} MiB of available space on drive {drive.Id} to be re-encoded; "
            + "delete data, or enlarge the drive";

        bool IsTooSmall(DriveUsage usage) => new DriveSpace(usage.TotalBytes, usage.FreeBytes).AvailableBytes < bytes;
    }

    private async ValueTask<DriveHandle?> FindDriveAsync(
        RegisterKey key, Func<DriveUsage, bool> matches, CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        if (_surveyed is not { } surveyed || time.GetElapsedTime(surveyed) > UsageLifetime)
        {
            await engine.Usages.RefreshAsync(cancellationToken);
            _surveyed = time.GetTimestamp();
        }

        return engine.PartitionOf(key).Drives
            .SelectMany(replica => replica.Members)
            .Select(member => member.Drive)
            .FirstOrDefault(drive => engine.Usages.Find(drive) is { } usage && matches(usage));
    }
}
