using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Reconstructs lost shards of a value from the remaining ones, and writes them to the drives that lack them.
/// </summary>
/// <remarks>
/// Failure: a drive that fails during the restore is skipped, and its partial shard is discarded. If no accept ever
/// refers to a sealed shard, the drive removes that shard at its next start. If the sources contradict each other,
/// nothing is written until the wrong one has been found and replaced.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="pace">
/// Throttles a background worker in favor of clients. It is null if a request is waiting for the shards.
/// </param>
internal sealed class ShardRestorer(StoreEngine engine, WorkPace? pace = null)
{
    // A restore holds this many bytes in memory for each of at least k + 1 shards.
    private const int StepLength = 4 * StripeGeometry.ChunkSize;

    /// <summary>The positions whose shards are known to be wrong, although their drives find them intact.</summary>
    public PositionSet Wrong { get; init; }

    /// <summary>Restores the shards of all data of a value on the drives at these positions.</summary>
    /// <returns>The positions that were restored. There are none if too few shards are left.</returns>
    public async ValueTask<RestoredShards> RestoreAsync(
        Partition partition, Proposal value, PositionSet targets, CancellationToken cancellationToken)
    {
        RestoredShards restored = await RestoreOnceAsync(partition, value, targets, cancellationToken);
        if (restored.HasContradiction && await TryRepairAsync(value.Key, value.ToValue(), cancellationToken))
        {
            restored = await RestoreOnceAsync(partition, value, targets, cancellationToken);
        }

        if (restored.HasMisplaced)
        {
            engine.Repairs.Add(new RepairTicket(value.Key, value.Slot));
        }

        return restored;
    }

    private async ValueTask<RestoredShards> RestoreOnceAsync(
        Partition partition, Proposal value, PositionSet targets, CancellationToken cancellationToken)
    {
        IReadOnlyList<DataPiece> pieces = engine.PiecesOf(value.Key, value.Body, value.Data);
        targets &= partition.HoldersOf(pieces.Select(piece => piece.Code));
        if (targets.IsEmpty)
        {
            return new RestoredShards(default, null);
        }

        if (pieces.Count == 1 && IsInline(pieces[0]))
        {
            return await RestoreInlineAsync(partition, pieces[0], targets, cancellationToken);
        }

        RestoredShards restored = new(targets, null);
        foreach (DataPiece piece in pieces)
        {
            RestoredShards files = await RestoreFilesAsync(partition, piece, restored.Positions, cancellationToken);
            restored = files with
            {
                WasRefused = files.WasRefused || restored.WasRefused,
                HasMisplaced = files.HasMisplaced || restored.HasMisplaced,
                HasContradiction = files.HasContradiction || restored.HasContradiction,
            };
        }

        return restored;
    }

    /// <summary>
    /// Rewrites a damaged shard on a drive. The old file stays until the new one is complete, and its intact parts help
    /// with the reconstruction.
    /// </summary>
    /// <returns>
    /// None on success, NotFound if the drive has no shard to replace, or Corrupt if too many shards are permanently
    /// lost. Any other fault says why the shard cannot be replaced at the moment.
    /// </returns>
    public async ValueTask<DriveFault> ReplaceAsync(
        Partition partition,
        RegisterKey key,
        RegisterValue value,
        DataPiece piece,
        DriveReplica drive,
        CancellationToken cancellationToken)
    {
        (DriveFault fault, bool hasContradiction) = await ReplaceOnceAsync(partition, key, piece, drive, cancellationToken);
        if (hasContradiction && await TryRepairAsync(key, value, cancellationToken))
        {
            (fault, _) = await ReplaceOnceAsync(partition, key, piece, drive, cancellationToken);
        }

        return fault;
    }

    // A restorer that knows wrong shards already works for such a repair.
    private async ValueTask<bool> TryRepairAsync(RegisterKey key, RegisterValue value, CancellationToken cancellationToken) =>
        Wrong.IsEmpty && await engine.TryRepairContentAsync(key, value, cancellationToken);

    private async ValueTask<(DriveFault Fault, bool HasContradiction)> ReplaceOnceAsync(
        Partition partition, RegisterKey key, DataPiece piece, DriveReplica drive, CancellationToken cancellationToken)
    {
        int position = drive.Position;
        Lacking lacking = new(partition.Width) { Positions = PositionSet.Of(position) };
        lacking.Drives[position] = drive;
        DriveFault fault = DriveFault.None;
        PositionSet replaced = await FillAsync(partition, piece, lacking, BeginAsync, cancellationToken);
        if (fault == DriveFault.NotFound && IsInline(piece) && await HasShardAsync(drive, piece))
        {
            RestoredShards restored = await RestoreInlineAsync(partition, piece, lacking.Positions, cancellationToken);
            if (restored.Inline is not { } inline)
            {
                return (DriveFault.Busy, restored.HasContradiction);
            }

            fault = await drive.Drive.RestoreInlineAsync(key, piece.ShardAt(position), inline[position]);

            // The response arrives on a thread for which the others of its batch still wait.
            await Task.Yield();
            return (fault, false);
        }

        fault = !replaced.IsEmpty ? DriveFault.None
            : lacking.IsLost ? DriveFault.Corrupt
            : fault == DriveFault.None ? DriveFault.Busy
            : fault;
        return (fault, lacking.HasContradiction);

        async ValueTask<DriveResult<IShardWriter>> BeginAsync(Replica _, long length)
        {
            DriveResult<IShardWriter> begun = await drive.Drive.ReplaceShardAsync(piece.ShardAt(position), length);
            fault = begun.Fault;
            return begun;
        }
    }

    private static async ValueTask<bool> HasShardAsync(DriveReplica drive, DataPiece piece)
    {
        DriveResult<IShardReader> opened = await drive.OpenShardAsync(piece.Id);
        await (opened.Value?.DisposeAsync() ?? default);
        return opened.Fault is DriveFault.None or DriveFault.Corrupt;
    }

    private bool IsInline(DataPiece piece)
    {
        StripeGeometry geometry = new(piece.Size, piece.Code.DataShards);
        return geometry.StripeCount <= 1 && geometry.ShardLength <= engine.Options.InlineShardLimit;
    }

    /// <summary>Reconstructs inline shards. The result has no positions if too few shards are left.</summary>
    private async ValueTask<RestoredShards> RestoreInlineAsync(
        Partition partition, DataPiece piece, PositionSet targets, CancellationToken cancellationToken)
    {
        await using PieceShards shards = SourcesFor(partition, piece, targets);
        int length = (int)shards.Geometry.ShardLength;
        Lacking lacking = new(partition.Width);
        using StripeRun? run = await shards.ReadAsync(0, length, targets, cancellationToken)
            ?? await ReadStraysAsync(partition, shards, lacking, (0, length, targets), cancellationToken);
        if (run is null)
        {
            return new RestoredShards(default, null) { HasContradiction = shards.HasContradiction || lacking.HasContradiction };
        }

        ReadOnlyMemory<byte>[] inline = new ReadOnlyMemory<byte>[partition.Width];
        foreach (int position in targets)
        {
            inline[position] = run[position].ToArray();
        }

        run.Verify();
        return new RestoredShards(targets, inline);
    }

    /// <summary>Writes the shards of one piece as files.</summary>
    /// <returns>Positions whose drives have a good shard now.</returns>
    private async ValueTask<RestoredShards> RestoreFilesAsync(
        Partition partition, DataPiece piece, PositionSet targets, CancellationToken cancellationToken)
    {
        Lacking lacking = await FindLackingAsync(
            partition, piece, targets, new StripeGeometry(piece.Size, piece.Code.DataShards).ShardLength);
        bool wasBusy = false;
        bool wasRefused = false;
        PositionSet missing = lacking.Positions - await FillAsync(partition, piece, lacking, BeginAsync, cancellationToken);
        if (wasBusy)
        {
            // A drive also responds with Busy when it finds that it has retained the shard.
            long length = new StripeGeometry(piece.Size, piece.Code.DataShards).ShardLength;
            Lacking again = await FindLackingAsync(partition, piece, missing, length);
            missing = again.Positions;
            lacking.HasMisplaced |= again.HasMisplaced;
        }

        return new RestoredShards(targets - missing, null)
        {
            WasRefused = wasRefused,
            HasMisplaced = lacking.HasMisplaced,
            HasContradiction = lacking.HasContradiction,
        };

        async ValueTask<DriveResult<IShardWriter>> BeginAsync(Replica drive, long size)
        {
            DriveResult<IShardWriter> created = await CreateAsync(drive, piece.ShardAt(drive.Position), size);
            wasRefused |= !created.IsOk;
            wasBusy |= created.Fault == DriveFault.Busy;
            return created;
        }
    }

    /// <summary>Reconstructs the shards that drives lack, and writes them to those drives.</summary>
    /// <param name="partition">The drives.</param>
    /// <param name="piece">The piece to which the shards belong.</param>
    /// <param name="lacking">The drives that lack their shard.</param>
    /// <param name="begin">Starts to write a shard of the given length on a drive.</param>
    /// <param name="cancellationToken">Cancellation leaves nothing on the drives.</param>
    /// <returns>Positions whose shards are sealed.</returns>
    private async ValueTask<PositionSet> FillAsync(
        Partition partition,
        DataPiece piece,
        Lacking lacking,
        Func<Replica, long, ValueTask<DriveResult<IShardWriter>>> begin,
        CancellationToken cancellationToken)
    {
        await using PieceShards shards = SourcesFor(partition, piece, lacking.Positions);
        long size = shards.Geometry.ShardLength;
        IShardWriter?[] writers = new IShardWriter?[partition.Width];
        ShardChecksum[] checksums = new ShardChecksum[partition.Width];
        PositionSet live = default;
        try
        {
            foreach (int position in lacking.Positions)
            {
                DriveResult<IShardWriter> created = await begin(lacking.Drives[position]!, size);
                writers[position] = created.IsOk ? created.Value : null;
                live = created.IsOk ? live.With(position) : live;
            }

            for (long offset = 0; offset < size && !live.IsEmpty; offset += StepLength)
            {
                int length = (int)Math.Min(StepLength, size - offset);
                using StripeRun? run = await shards.ReadAsync(offset, length, live, cancellationToken)
                    ?? await ReadAnewAsync(partition, shards, lacking, (offset, length, live), cancellationToken);
                if (run is null)
                {
                    return default;
                }

                foreach (int position in live)
                {
                    ReadOnlyMemory<byte>[] chunks = run.ChunksOf(position);
                    for (int chunk = 0; chunk < chunks.Length; chunk++)
                    {
                        long number = (offset / StripeGeometry.ChunkSize) + chunk;
                        checksums[position].Add(ShardChecksum.ComputeChunk(piece.Id, number, chunks[chunk].Span));
                    }

                    DriveFault fault = await lacking.Drives[position]!.WriteShardAsync(writers[position]!, chunks);
                    live = fault == DriveFault.None ? live : live.Without(position);
                }

                run.Verify();
                await (pace?.RestAsync(length, cancellationToken) ?? default);
            }

            return await SealAsync(lacking, writers, checksums, live);
        }
        finally
        {
            foreach (IShardWriter? writer in writers)
            {
                if (writer is not null)
                {
                    await writer.DisposeAsync();
                }
            }
        }
    }

    private static async ValueTask<PositionSet> SealAsync(
        Lacking lacking, IShardWriter?[] writers, ShardChecksum[] checksums, PositionSet live)
    {
        PositionSet done = default;
        foreach (int position in live)
        {
            DriveFault fault = await lacking.Drives[position]!.SealShardAsync(writers[position]!, checksums[position].Value);
            if (fault == DriveFault.Corrupt)
            {
                throw new BufferCorruptedException("on its way to a drive");
            }

            done = fault == DriveFault.None ? done.With(position) : done;
        }

        return done;
    }

    // Retry with all shards. A shard that is damaged in another range may be intact in this one, and so may a shard
    // that is being replaced. A misplaced shard must not be needed for its own replacement, which would leave fewer
    // than k different shards.
    private async ValueTask<StripeRun?> ReadAnewAsync(
        Partition partition,
        PieceShards failed,
        Lacking lacking,
        (long Offset, int Length, PositionSet Wanted) range,
        CancellationToken cancellationToken)
    {
        if (failed.HasContradiction)
        {
            lacking.HasContradiction = true;
            return null;
        }

        await using PieceShards all =
            new(engine, partition, failed.Piece, []) { IsChecked = true, Excluded = Wrong, UsesMisplaced = false };
        StripeRun? run = await all.ReadAsync(range.Offset, range.Length, range.Wanted, cancellationToken);
        lacking.IsLost = run is null && all.IsLost;
        lacking.HasContradiction = all.HasContradiction;
        return run ?? await ReadStraysAsync(partition, failed, lacking, range, cancellationToken);
    }

    // The last resort is shards that lie where an earlier layout put them. They take no part in resolving a
    // contradiction, because a copy of a wrong shard is wrong too.
    private async ValueTask<StripeRun?> ReadStraysAsync(
        Partition partition,
        PieceShards failed,
        Lacking lacking,
        (long Offset, int Length, PositionSet Wanted) range,
        CancellationToken cancellationToken)
    {
        if (failed.HasContradiction || lacking.HasContradiction || !Wrong.IsEmpty)
        {
            return null;
        }

        StrayShards strays = lacking.Strays ??= await StrayShards.FindAsync(engine, partition, failed.Piece, failed.Excluded);
        if (strays.Found.IsEmpty)
        {
            return null;
        }

        await using PieceShards shards =
            new(engine, strays.Sources, failed.Piece, []) { IsChecked = true, Excluded = failed.Excluded - strays.Found };
        StripeRun? run = await shards.ReadAsync(range.Offset, range.Length, range.Wanted, cancellationToken);
        lacking.IsLost &= run is null && shards.IsLost;
        lacking.HasContradiction = shards.HasContradiction;
        return run;
    }

    // An upload may have left a file behind, if the drive failed before the record was written and also failed to
    // remove the file. That file blocks the new shard, so drop it and try again. The value is chosen, so the upload no
    // longer writes the file. Another restorer might, but then the drive responds with Busy.
    private static async ValueTask<DriveResult<IShardWriter>> CreateAsync(Replica drive, ShardId shard, long length)
    {
        DriveResult<IShardWriter> created = await drive.CreateShardAsync(shard, length);
        return created.Fault == DriveFault.Io && await drive.DropShardAsync(shard.Data) == DriveFault.None
            ? await drive.CreateShardAsync(shard, length)
            : created;
    }

    // A missing shard is reconstructed from the other positions. A joint position stays a source, because one of its
    // drives may have the shard that the other lacks.
    private PieceShards SourcesFor(Partition partition, DataPiece piece, PositionSet targets)
    {
        PositionSet excluded = targets;
        foreach (int position in targets)
        {
            excluded = partition.Drives[position].IsJoint ? excluded.Without(position) : excluded;
        }

        return new PieceShards(engine, partition, piece, []) { Excluded = excluded | Wrong, IsChecked = true };
    }

    // A drive may have the shard although no entry refers to it, if an upload was interrupted after sealing the data
    // and before writing the record.
    private static async ValueTask<Lacking> FindLackingAsync(
        Partition partition, DataPiece piece, PositionSet targets, long length)
    {
        Lacking lacking = new(partition.Width);
        foreach (int position in targets)
        {
            List<DriveReplica> without = [];
            Replica replica = partition.Drives[position];
            DriveReplica[] there = [.. replica.Members.Where(member => member.State != DriveState.Offline)];
            foreach (DriveReplica member in there.Length == 0 ? replica.Members : there)
            {
                DriveResult<IShardReader> opened = await member.OpenShardAsync(piece.Id);
                if (!opened.IsOk || opened.Value.Length != length)
                {
                    without.Add(member);
                }

                if (opened.IsOk)
                {
                    lacking.HasMisplaced |= member.IsMisplaced(opened.Value) && opened.Value.Label != ShardLabel.Unknown;
                    await opened.Value.DisposeAsync();
                }
            }

            if (without.Count > 0)
            {
                lacking.Drives[position] = without.Count == replica.Members.Count ? replica : without[0];
                lacking.Positions = lacking.Positions.With(position);
            }
        }

        return lacking;
    }

    /// <summary>The drives that lack a shard.</summary>
    private sealed class Lacking(int width)
    {
        /// <summary>The positions to which the shard must be written.</summary>
        public PositionSet Positions { get; set; }

        /// <summary>
        /// The target for each position: the whole position, or the one drive of a joint position that lacks the shard.
        /// </summary>
        public Replica?[] Drives { get; } = new Replica?[width];

        /// <summary>
        /// The shard cannot be reconstructed, and waiting does not help: the responding drives have lost too many
        /// shards.
        /// </summary>
        public bool IsLost { get; set; }

        /// <inheritdoc cref="RestoredShards.HasMisplaced"/>
        public bool HasMisplaced { get; set; }

        /// <inheritdoc cref="PieceShards.HasContradiction"/>
        public bool HasContradiction { get; set; }

        /// <summary>The result of the search of all drives, which serves all ranges of the shard.</summary>
        public StrayShards? Strays { get; set; }
    }
}
