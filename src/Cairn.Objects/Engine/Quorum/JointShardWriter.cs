using Cairn.Drives;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Writes the same shard on both drives of a position that moves.</summary>
/// <remarks>Failure: what fails on one drive fails; disposed without a seal, nothing stays on either.</remarks>
internal sealed class JointShardWriter(
    DriveReplica leaving, IShardWriter left, DriveReplica arriving, IShardWriter right) : IShardWriter
{
    public ValueTask<DriveFault> WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        WriteAsync([bytes], cancellationToken);

    public ValueTask<DriveFault> WriteAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> runs, CancellationToken cancellationToken) =>
        JointReplica.BothAsync(leaving.WriteShardAsync(left, runs), arriving.WriteShardAsync(right, runs));

    public ValueTask<DriveFault> SealAsync(ulong? checksum, CancellationToken cancellationToken) =>
        JointReplica.BothAsync(leaving.SealShardAsync(left, checksum), arriving.SealShardAsync(right, checksum));

    public async ValueTask DisposeAsync()
    {
        await left.DisposeAsync();
        await right.DisposeAsync();
    }
}
