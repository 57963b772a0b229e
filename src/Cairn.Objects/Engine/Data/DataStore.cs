using Cairn.Drives.Registers;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Data;

/// <summary>Cuts bodies into shards on the drives of a key's partition, and puts them together again.</summary>
internal sealed class DataStore(StoreEngine engine)
{
    private readonly StoreEngine _engine = engine;

    /// <summary>Reads a body to its end, codes it, and makes it durable on at least the write quorum of drives.</summary>
    /// <remarks>
    /// Small data stays in memory (StagedData.InlineShards). Parity is raised when drives are missing. Exceptions of the
    /// body pass through after what was written has been removed.
    /// </remarks>
    /// <returns>WriteQuorumLost, StorageFull or InvalidStorageClass when it cannot be placed.</returns>
    /// <param name="key">Locates the partition.</param>
    /// <param name="storageClass">Says how the data is cut.</param>
    /// <param name="seal">Encrypts the data; null: it stays as it is.</param>
    /// <param name="body">The bytes.</param>
    /// <param name="cancellationToken">Nothing is left behind.</param>
    public ValueTask<ObjectResult<StagedData>> StageAsync(
        RegisterKey key, string storageClass, PieceSeal? seal, IObjectBody body, CancellationToken cancellationToken) =>
        StageAsync(key, storageClass, seal, body, mayInline: true, cancellationToken);

    /// <summary>The same; without <paramref name="mayInline"/> small data goes to the drives at once, too.</summary>
    public async ValueTask<ObjectResult<StagedData>> StageAsync(
        RegisterKey key, string storageClass, PieceSeal? seal, IObjectBody body, bool mayInline, CancellationToken cancellationToken)
    {
        if (CodeOf(storageClass) is not { } code)
        {
            return ObjectError.InvalidStorageClass;
        }

        // The data shards do not count here: with parity raised there are no more of them than drives, whatever the class.
        Partition partition = _engine.PartitionOf(key);
        int writable = partition.Writable().Count;
        if (writable < partition.WriteQuorum)
        {
            return ObjectError.WriteQuorumLost;
        }

        using BodyStager stager = new(_engine, partition, WithParityFor(code, partition.Width - writable), seal, body)
        {
            MayInline = mayInline,
        };
        return await stager.RunAsync(cancellationToken);
    }

    /// <summary>Removes staged data that will not be committed. Never throws; what cannot be removed now is swept later.</summary>
    public ValueTask DiscardAsync(StagedData staged)
    {
        foreach (int position in new PositionSet(staged.SealedPositions))
        {
            _engine.Background.Start(async _ => await staged.Partition.Drives[position].DropShardAsync(staged.Piece.Id));
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Opens the pieces of a version, one behind the other.</summary>
    /// <param name="key">Locates the partition.</param>
    /// <param name="value">The version, as read; holds inline shards if it was read with them.</param>
    /// <param name="pieces">From the version's record, in order.</param>
    /// <param name="encryption">Of the version; null: it is not encrypted. Opened before anything is read.</param>
    public ObjectDataReader Open(
        RegisterKey key, RegisterValue value, IReadOnlyList<DataPiece> pieces, ObjectEncryption? encryption) =>
        new(_engine, key, value, pieces, encryption);

    /// <summary>
    /// Cuts into fewer data shards, so that what is written now survives as many further losses as if all drives were
    /// there.
    /// </summary>
    private static ErasureCode WithParityFor(ErasureCode code, int missing)
    {
        byte dataShards = (byte)Math.Max(1, code.DataShards - missing);
        return new ErasureCode(dataShards, (byte)(code.Total - dataShards));
    }

    private ErasureCode? CodeOf(string storageClass) => storageClass switch
    {
        StorageClasses.Standard => _engine.Layout.Standard,
        StorageClasses.ReducedRedundancy => _engine.Layout.ReducedRedundancy,
        _ => null,
    };
}
