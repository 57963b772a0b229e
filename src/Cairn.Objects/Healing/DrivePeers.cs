using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>The other drives of a drive's partitions.</summary>
internal static class DrivePeers
{
    public static DriveHandle[] List(StoreEngine engine, DriveHandle drive) =>
    [
        .. engine.Partitions.Where(partition => partition.PositionOf(drive) >= 0)
            .SelectMany(partition => partition.Drives).SelectMany(replica => replica.Members)
            .Select(member => member.Drive).Except([drive]),
    ];
}
