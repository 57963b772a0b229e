using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Data;

/// <summary>Splits bodies into shards on the drives of a key's partition, and reassembles them.</summary>
internal sealed class DataStore(StoreEngine engine)
{
    private readonly StoreEngine _engine = engine;

    /// <summary>
    /// Reads a body to its end, encodes it, and makes it durable on at least a write quorum of drives.
    /// </summary>
    /// <remarks>
    /// Small data stays in memory instead (StagedData.InlineShards). If drives are missing or fail, the data gets more
    /// parity shards. If the body throws, the shards that were written are removed and the exception propagates.
    /// The result does not wait for a slow node if the data already survives as many failures as writes do.
    /// </remarks>
    /// <returns>
    /// The staged data, or WriteQuorumLost, StorageFull or InvalidStorageClass if it cannot be stored.
    /// </returns>
    /// <param name="key">The key, which selects the partition.</param>
    /// <param name="storageClass">The storage class, which selects the erasure code.</param>
    /// <param name="seal">Encrypts the data. If null, the data is stored unencrypted.</param>
    /// <param name="body">The bytes to store.</param>
    /// <param name="cancellationToken">Cancellation leaves nothing on the drives.</param>
    public ValueTask<ObjectResult<StagedData>> StageAsync(
        RegisterKey key, string storageClass, PieceSeal? seal, IObjectBody body, CancellationToken cancellationToken) =>
        StageAsync(key, storageClass, seal, body, (MayInline: true, MayLeaveBehind: true), cancellationToken);

    /// <summary>
    /// Stages a body, and leaves no slow node behind. If <paramref name="mayInline"/> is false, even small data is written to the
    /// drives at once.
    /// </summary>
    public ValueTask<ObjectResult<StagedData>> StageAsync(
        RegisterKey key, string storageClass, PieceSeal? seal, IObjectBody body, bool mayInline, CancellationToken cancellationToken) =>
        StageAsync(key, storageClass, seal, body, (mayInline, MayLeaveBehind: false), cancellationToken);

    private async ValueTask<ObjectResult<StagedData>> StageAsync(
        RegisterKey key,
        string storageClass,
        PieceSeal? seal,
        IObjectBody body,
        (bool MayInline, bool MayLeaveBehind) options,
        CancellationToken cancellationToken)
    {
        Partition partition = _engine.PartitionOf(key);
        if (partition.Layout.FindWriteCode(storageClass) is not { } code)
        {
            return ObjectError.InvalidStorageClass;
        }

        // The number of data shards does not raise the quorum here. Whatever the storage class, adding parity leaves no
        // more data shards than there are writable drives.
        PositionSet writable = partition.Writable() & PositionSet.First(code.Total);
        if (!partition.Quorums.CanWrite(writable))
        {
            return await FullDrives.ExplainAsync(_engine, ObjectError.WriteQuorumLost, [partition]);
        }

        bool needsSpareShards = partition.Quorums.NeedsSpareShards(code.DataShards);
        int holders = needsSpareShards ? CountWithSpace(partition, writable) : writable.Count;
        ErasureCode present = WithParityFor(partition, code, holders);
        using BodyStager stager = new(_engine, partition, present, seal, body)
        {
            MayInline = options.MayInline,
            MayLeaveBehind = options.MayLeaveBehind,
        };
        ObjectResult<StagedData> staged = await stager.RunAsync(cancellationToken);
        if (!staged.IsOk)
        {
            return staged;
        }

        if (needsSpareShards && _engine.Options.WaitsForSpareShards && StagedParity.IsNeeded(staged.Value))
        {
            return await new StagedParity(_engine, key, seal).AddAsync(staged.Value, cancellationToken);
        }

        return present == code ? staged : staged.Value with { HasExtraParity = true };
    }

    /// <summary>Returns whether staging a body in vain would cost less than a round trip to the key's drives.</summary>
    public bool IsCheaperThanRead(RegisterKey key, long? sizeBytes) =>
        sizeBytes <= _engine.Options.InlineShardLimit
        && _engine.PartitionOf(key) is var partition
        && partition.HasRemoteDrive(partition.Width);

    /// <summary>
    /// Removes staged data that will not be committed. It never throws: a later sweep removes whatever cannot be
    /// removed now.
    /// </summary>
    public ValueTask DiscardAsync(StagedData staged)
    {
        foreach (int position in new PositionSet(staged.SealedPositions))
        {
            _engine.Background.Start(async _ => await staged.Partition.Drives[position].DropShardAsync(staged.Piece.Id));
        }

        foreach (int position in staged.Late?.Positions ?? default)
        {
            _ = DiscardLateAsync(staged, position);
        }

        // If the code has changed since, the attempt to commit the data may have given shards to added positions.
        Replica[] drives = _engine.Partitions[staged.Partition.Index].Drives;
        foreach (Replica added in staged.SealedPositions == 0 ? [] : drives[staged.Piece.Code.Total..])
        {
            _engine.Background.Start(async _ => await added.DropShardAsync(staged.Piece.Id));
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Opens the pieces of a version as one sequence of bytes.</summary>
    /// <param name="key">The key, which selects the partition.</param>
    /// <param name="value">The version as it was read, including its inline shards if they were requested.</param>
    /// <param name="pieces">The pieces that the version's record lists, in order.</param>
    /// <param name="encryption">
    /// The version's encryption, or null if it is not encrypted. Its key must be unsealed before any data is read.
    /// </param>
    public ObjectDataReader Open(
        RegisterKey key, RegisterValue value, IReadOnlyList<DataPiece> pieces, ObjectEncryption? encryption) =>
        new(_engine, key, value, pieces, encryption);

    private async Task DiscardLateAsync(StagedData staged, int position)
    {
        await staged.Late!.FindSeal(position)!;
        _engine.Background.Start(async _ => await staged.Partition.Drives[position].DropShardAsync(staged.Piece.Id));
    }

    /// <summary>
    /// Replaces one data shard with a parity shard for each missing drive. The new data then survives as many further
    /// drive losses as if all drives were online, and at least as many as writes survive.
    /// </summary>
    private static ErasureCode WithParityFor(Partition partition, ErasureCode code, int holders)
    {
        if (holders == code.Total)
        {
            return code;
        }

        byte dataShards = (byte)Math.Max(1, holders - Math.Max(code.ParityShards, partition.Quorums.Tolerance));
        return new ErasureCode(dataShards, (byte)(code.Total - dataShards));
    }

    // A full drive would refuse its shard, and the data would have to be encoded a second time.
    private int CountWithSpace(Partition partition, PositionSet writable)
    {
        PositionSet withSpace = writable;
        foreach (int position in writable)
        {
            if (_engine.Usages.Find(partition.Drives[position].Members[0].Drive) is { IsFull: true })
            {
                withSpace = withSpace.Without(position);
            }
        }

        return partition.Quorums.CanWrite(withSpace) ? withSpace.Count : writable.Count;
    }
}
