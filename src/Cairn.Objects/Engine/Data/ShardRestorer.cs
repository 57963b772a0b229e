using Cairn.Drives;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>Computes lost shards of a value from those that are left, and brings them to the drives that lack them.</summary>
/// <remarks>
/// Failure: a drive that fails on the way is left out; its half-written shard goes away. Sealed shards that no accept
/// names in the end are removed by the drive's next start.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="pace">Of a worker that is to leave clients their share; null where somebody waits for the shards.</param>
internal sealed class ShardRestorer(StoreEngine engine, BackgroundPace? pace = null)
{
    // Memory per restoration: this many bytes of k + 1 shards or more.
    private const int StepLength = 4 * StripeGeometry.ChunkSize;

    /// <summary>Restores the shards of all data of a value on the drives at these positions.</summary>
    /// <returns>Where it succeeded; nothing when too few shards are left.</returns>
    public async ValueTask<RestoredShards> RestoreAsync(
        Partition partition, Proposal value, PositionSet targets, CancellationToken cancellationToken)
    {
        IReadOnlyList<DataPiece> pieces = engine.PiecesOf(value.Key, value.Body, value.Data);
        if (pieces.Count == 1 && IsInline(pieces[0]))
        {
            return await RestoreInlineAsync(partition, pieces[0], targets, cancellationToken);
        }

        RestoredShards restored = new(targets, null);
        foreach (DataPiece piece in pieces)
        {
            RestoredShards next = await RestoreFilesAsync(partition, piece, restored.Positions, cancellationToken);
            restored = next with { IsLost = restored.IsLost || next.IsLost };
        }

        return restored;
    }

    /// <summary>
    /// Writes a shard anew that a drive has, but not whole. What is good of it stays until then, and helps to compute it.
    /// </summary>
    /// <returns>
    /// None; NotFound: the drive has no file to replace; Corrupt: too few shards are left for good; or why not now.
    /// </returns>
    public async ValueTask<DriveFault> ReplaceAsync(
        Partition partition, DataPiece piece, DriveReplica drive, CancellationToken cancellationToken)
    {
        int position = partition.PositionOf(drive.Drive);
        Lacking lacking = new(partition.Width) { Positions = PositionSet.Of(position) };
        lacking.Drives[position] = drive;
        DriveFault fault = DriveFault.None;
        PositionSet replaced = await FillAsync(partition, piece, lacking, BeginAsync, cancellationToken);
        return !replaced.IsEmpty ? DriveFault.None
            : lacking.IsLost ? DriveFault.Corrupt
            : fault == DriveFault.None ? DriveFault.Busy
            : fault;

        async ValueTask<DriveResult<IShardWriter>> BeginAsync(Replica _, long length)
        {
            DriveResult<IShardWriter> begun = await drive.Drive.ReplaceShardAsync(piece.Id, length);
            fault = begun.Fault;
            return begun;
        }
    }

    /// <summary>
    /// Has a drive hold a value of which too few shards are left, as if those had been damaged there: it knows the value, and
    /// can say so. What can be restored of the data is.
    /// </summary>
    /// <returns>Whether an accept may name all data of the value there now.</returns>
    public async ValueTask<bool> TryGiveUpAsync(
        Partition partition, Proposal value, DriveReplica drive, CancellationToken cancellationToken)
    {
        PositionSet position = PositionSet.Of(partition.PositionOf(drive.Drive));
        foreach (DataPiece piece in engine.PiecesOf(value.Key, value.Body, value.Data))
        {
            RestoredShards restored = await RestoreFilesAsync(partition, piece, position, cancellationToken);
            long length = new StripeGeometry(piece.Size, piece.Code.DataShards).ShardLength;
            if (restored.Positions.IsEmpty
                && (!restored.IsLost || await drive.Drive.AdmitLostShardAsync(piece.Id, length) != DriveFault.None))
            {
                return false;
            }
        }

        return true;
    }

    private bool IsInline(DataPiece piece)
    {
        StripeGeometry geometry = new(piece.Size, piece.Code.DataShards);
        return geometry.StripeCount <= 1 && geometry.ShardLength <= engine.Options.InlineShardLimit;
    }

    /// <summary>Computes shards of small data; nowhere when too few are left.</summary>
    private async ValueTask<RestoredShards> RestoreInlineAsync(
        Partition partition, DataPiece piece, PositionSet targets, CancellationToken cancellationToken)
    {
        await using PieceShards shards = SourcesFor(partition, piece, targets);
        int length = (int)shards.Geometry.ShardLength;
        using StripeRun? run = await shards.ReadAsync(0, length, targets, cancellationToken);
        if (run is null)
        {
            return new RestoredShards(default, null) { IsLost = (shards.Damaged | shards.Excluded).Count > piece.Code.ParityShards };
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
        PositionSet restored = await FillAsync(
            partition, piece, lacking, (drive, length) => CreateAsync(drive, piece.Id, length), cancellationToken);
        return new RestoredShards((targets - lacking.Positions) | restored, null) { IsLost = lacking.IsLost };
    }

    /// <summary>Computes the shards that drives lack, and writes them there.</summary>
    /// <param name="partition">The drives.</param>
    /// <param name="piece">Of which data.</param>
    /// <param name="lacking">Where.</param>
    /// <param name="begin">Begins a shard of so many bytes on a drive.</param>
    /// <param name="cancellationToken">Leaves nothing behind.</param>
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
                    ?? await ReadAnewAsync(partition, piece, lacking, (offset, length, live), cancellationToken);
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
                await (pace?.RestAsync(cancellationToken) ?? default);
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

    private async ValueTask<PositionSet> SealAsync(Lacking lacking, IShardWriter?[] writers, ShardChecksum[] checksums, PositionSet live)
    {
        // To wait for the device takes nothing from clients.
        TimeSpan began = engine.Clients.Served;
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

        pace?.Excuse(engine.Clients.Served - began);
        return done;
    }

    // Shards that are damaged elsewhere may be good here; those that are to be replaced, too.
    private async ValueTask<StripeRun?> ReadAnewAsync(
        Partition partition,
        DataPiece piece,
        Lacking lacking,
        (long Offset, int Length, PositionSet Wanted) range,
        CancellationToken cancellationToken)
    {
        await using PieceShards all = new(engine, partition, piece, []) { IsChecked = true };
        StripeRun? run = await all.ReadAsync(range.Offset, range.Length, range.Wanted, cancellationToken);
        lacking.IsLost = run is null && all.IsLost;
        return run;
    }

    // What an upload left behind whose drive failed before the record, and even at the removal, is in the way of the
    // shard that takes its place. The value is chosen, so nobody writes it any more, but perhaps another who restores it:
    // then the drive is busy.
    private static async ValueTask<DriveResult<IShardWriter>> CreateAsync(Replica drive, DataId data, long length)
    {
        DriveResult<IShardWriter> created = await drive.CreateShardAsync(data, length);
        return created.Fault == DriveFault.Io && await drive.DropShardAsync(data) == DriveFault.None
            ? await drive.CreateShardAsync(data, length)
            : created;
    }

    // What a position lacks is computed from the others. Of one that moves, one drive may have what the other lacks.
    private PieceShards SourcesFor(Partition partition, DataPiece piece, PositionSet targets)
    {
        PositionSet excluded = targets;
        foreach (int position in targets)
        {
            excluded = partition.Drives[position].IsJoint ? excluded.Without(position) : excluded;
        }

        return new PieceShards(engine, partition, piece, []) { Excluded = excluded, IsChecked = true };
    }

    // Present although nothing names it: a sealed shard whose upload was interrupted between the data and the record.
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
        /// <summary>Where the shard is to be written.</summary>
        public PositionSet Positions { get; set; }

        /// <summary>By position: where exactly.</summary>
        public Replica?[] Drives { get; } = new Replica?[width];

        /// <summary>It cannot be computed, and waiting does not help: drives that answer have lost too many.</summary>
        public bool IsLost { get; set; }
    }
}
