using Cairn.Cluster.Topology;
using Cairn.Drives.Mounting;
using Cairn.Objects.Formation;
using Cairn.Primitives.Ids;
using Cairn.Server.Diagnostics;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Composition;

/// <summary>Carries out --erase-drives, before the node opens its drives.</summary>
internal static class DriveErasure
{
    /// <exception cref="FormationException">A listed drive is not known to have left the store.</exception>
    public static async Task RunAsync(ServerModel model, ILogger logger, CancellationToken stop)
    {
        if (model.ErasedDrives.Count == 0)
        {
            return;
        }

        // The paths of other nodes may exist on this machine too.
        TimeProvider time = TimeProvider.System;
        TopologyNode own = await Node.FindOwnNodeAsync(model, logger, stop);
        string[] paths = [.. own.Endpoints.Select(model.GetDrivePath)];
        DriveId[] erasable = await EraseCheck.RunAsync(
            paths, model.ErasedDrives, () => LayoutInquiry.AskAsync(ClusterPortOpening.CreateLinks(model, own, logger), time, stop), time);
        foreach (string path in paths)
        {
            if (await DriveEraser.TryEraseAsync(path, erasable, time))
            {
                Log.DriveErased(logger, path);
            }
        }
    }
}
