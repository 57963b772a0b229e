using Cairn.Drives;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Writes the same shard to both drives of a joint position.</summary>
/// <remarks>
/// Failure: a call fails if it fails on either drive. Disposing without sealing leaves nothing on either drive.
/// </remarks>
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
