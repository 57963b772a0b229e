using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// One position of a partition under one layout: a single drive, or two drives while the position moves.
/// </summary>
/// <remarks>
/// Purpose: rounds and judgments count positions, so they need not know about moves.
/// Concurrency: any caller. Immutable.
/// </remarks>
internal abstract class Replica
{
    /// <summary>The ID of the drive that the layout's partition table names for this position.</summary>
    public abstract DriveId Id { get; }

    /// <summary>The position in the partition, which is the index of the shards that belong here.</summary>
    public abstract int Position { get; }

    public abstract DriveState State { get; }

    /// <summary>The response times of the drive from which the position is read.</summary>
    public abstract DriveTiming Timing { get; }

    /// <summary>The distance of the farthest drive. It is 0 if a call needs no message to another node.</summary>
    public abstract int Distance { get; }

    /// <summary>
    /// The position is quarantined: it is asked only if the others are too few (DriveTiming.IsAside).
    /// </summary>
    public abstract bool IsAside { get; }

    /// <summary>The position's accepts count toward a write quorum (DriveHandle.IsAcceptor).</summary>
    public abstract bool IsAcceptor { get; }

    /// <summary>The drives of the position: one, or two while the position moves.</summary>
    public abstract IReadOnlyList<DriveReplica> Members { get; }

    /// <summary>
    /// The position has two drives, and each response combines both. One drive may have carried out a call that the
    /// response reports as failed.
    /// </summary>
    public bool IsJoint => Members.Count > 1;

    /// <inheritdoc cref="DriveHandle.RoundTrip"/>
    public TimeSpan RoundTrip => Members[0].Drive.RoundTrip;

    /// <summary>Whether other nodes report that the position's drives keep up, so that a late call waits only for a link.</summary>
    public bool IsKeepingUp() => Members.All(static member => member.Drive.Drive is ILinkedDrive drive && drive.IsKeepingUp());

    /// <summary>
    /// Whether an accept counts although the drive responded that it does not vote (DriveHandle.IsRestedFor).
    /// </summary>
    public abstract bool IsRestedFor(RegisterKey key);

    public abstract ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request);

    public abstract ValueTask<DriveResult<PrepareReply>> PrepareAsync(RegisterKey key, Ballot ballot, VersionId? slot);

    public abstract ValueTask<DriveResult<RegisterView>> ReadAsync(RegisterKey key, VersionId? slot, bool withInline);

    /// <summary>Lists the entries of one register that are older than those that a view shows.</summary>
    /// <param name="request">A request for a single register.</param>
    public abstract ValueTask<DriveResult<ListReply>> ListAsync(ListRequest request);

    public abstract ValueTask<DriveFault> CommitAsync(CommitRequest request);

    public abstract ValueTask<DriveFault> ForgetAsync(RegisterKey key, VersionId slot, Ballot ballot);

    public abstract ValueTask<DriveResult<IShardWriter>> CreateShardAsync(ShardId shard, long sizeHint);

    /// <summary>Creates a shard. A drive of another node also provides its writer at once, as <see cref="ILinkedDrive"/> says.</summary>
    public virtual ValueTask<DriveResult<IShardWriter>> CreateShardAsync(ShardId shard, long sizeHint, out IShardWriter? early)
    {
        early = null;
        return CreateShardAsync(shard, sizeHint);
    }

    public abstract ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data);

    /// <summary>Opens a shard. A drive of another node also provides its reader at once, as <see cref="ILinkedDrive"/> says.</summary>
    public virtual ValueTask<DriveResult<IShardReader>> OpenShardAsync(DataId data, out IShardReader? early)
    {
        early = null;
        return OpenShardAsync(data);
    }

    public abstract ValueTask<DriveResult<IShardHold>> HoldShardsAsync(IReadOnlyList<DataId> data);

    public abstract ValueTask<DriveResult<ShardBytes>> FetchShardAsync(IShardReader reader, long offset, int length);

    /// <summary>Whether the drive has recorded a shard as that of another position, or of an unknown one.</summary>
    public bool IsMisplaced(IShardReader reader) => reader.Label is { } label && label.Position != Position;

    /// <summary>Checks the position, header and first chunk of a shard, because opening it checks only its length.</summary>
    public async ValueTask<DriveFault> ProbeShardAsync(IShardReader reader)
    {
        if (IsMisplaced(reader))
        {
            return DriveFault.Corrupt;
        }

        if (reader.Length == 0)
        {
            return DriveFault.None;
        }

        reader.LimitReadAhead(1);
        DriveResult<ShardBytes> read = await FetchShardAsync(reader, 0, 1);
        reader.LimitReadAhead(long.MaxValue);
        if (read.IsOk)
        {
            read.Value.Owner.Dispose();
        }

        return read.Fault;
    }

    public abstract ValueTask<DriveFault> WriteShardAsync(
        IShardWriter writer, IReadOnlyList<ReadOnlyMemory<byte>> runs);

    public abstract ValueTask<DriveFault> SealShardAsync(IShardWriter writer, ulong? checksum);

    public abstract ValueTask<DriveFault> DropShardAsync(DataId data);
}
