using Cairn.Cluster.Topology;
using Cairn.Drives.Mounting;
using Cairn.Primitives.Ids;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using static Cairn.Server.Options.ConversionSettings;

namespace Cairn.Server.Conversion;

/// <summary>Decides before a node starts whether its drives are ordinary ones, MinIO's, or already converted.</summary>
/// <remarks>
/// Invariant: a store that may have served clients is never converted again, because that would undo their changes.
/// See: docs/operating/minio-drives.md.
/// </remarks>
internal static class InPlaceStart
{
    /// <summary>A late mount should not delay the start much further.</summary>
    private static readonly TimeSpan MountPollPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Converts the drives if that is needed and allowed, and returns the model with which the node serves clients.</summary>
    public static async Task<ServerModel> PrepareAsync(ServerModel model, ILoggerFactory logs, CancellationToken stop)
    {
        ILogger logger = logs.CreateLogger("Cairn.Server");
        if (model.Topology.IsDistributed || await FindRootsAsync(model, logger, stop) is not { } roots)
        {
            return model;
        }

        ServerModel nested = Nest(model, roots);
        bool keepsUnrecordedStore = model.Conversion == ConversionMode.Keep
            && roots.All(root => root is { Record: null, Problem: null }) && roots.Any(root => root.Format is not null);
        if (!roots.Any(root => root.Record?.Finished is not null) && !keepsUnrecordedStore)
        {
            RootCredential credential = CheckConversion(model, roots);

            // The node must not wait for the drives of a copy that was deleted in order to start over.
            await new ConversionRun(nested with { ForgottenStore = FindRememberedStore(model, roots) }, credential, roots, logs)
                .RunAsync(stop);
            roots = await Task.WhenAll(roots.Select(root => DriveRoot.ReadAsync(root.Location)));
        }

        ConvertedDrives.Check(roots, model.Conversion, logger, stop);
        return nested;
    }

    /// <returns>Null if the drives have nothing to do with MinIO.</returns>
    private static async Task<DriveRoot[]?> FindRootsAsync(ServerModel model, ILogger logger, CancellationToken stop)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            Task<DriveRoot>[] reads = [.. model.Topology.AsGiven.Select(drive => DriveRoot.ReadAsync(drive.Path))];
            await foreach (Task<DriveRoot> read in Task.WhenEach(reads))
            {
                // One drive is enough, so a device that hangs does not delay an ordinary store.
                if ((await read).IsOrdinaryDrive)
                {
                    return null;
                }
            }

            DriveRoot[] roots = await Task.WhenAll(reads);
            if (roots.Any(root => root.HasMinio || root.HasFolder))
            {
                return roots;
            }

            if (FindRememberedStore(model, roots) is not { } store || store == model.ForgottenStore)
            {
                if (model.Conversion != ConversionMode.Off)
                {
                    ConversionLog.Warning(logger, $"{Variable} has no effect, because MinIO's files were not found on any drive.");
                }

                return null;
            }

            if (isFirst)
            {
                string warning = "The node is waiting for its converted drives, which are all missing. To abandon their store and "
                    + $"create a new one, use {ServerSettings.ForgetStore.Flag} {store}";
                ConversionLog.Warning(logger, warning);
            }

            await Task.Delay(MountPollPeriod, stop);
        }
    }

    private static RootCredential CheckConversion(ServerModel model, DriveRoot[] roots)
    {
        if (roots.Select(root => root.Problem).OfType<string>().FirstOrDefault() is { } problem)
        {
            throw new NodeStartException($"{problem} The node cannot determine whether the drives were converted. See {Manual}.");
        }

        if (roots.All(root => root.Record is null) && Array.Find(roots, root => Path.Exists(root.DrivePath)) is { } unrecorded)
        {
            throw new NodeStartException(
                $"{unrecorded.Folder} holds a Cairn drive, but no drive has a record of the conversion. Mount all drives. To serve the "
                + $"store as it is, set {Variable}=keep. To discard it, delete the folder {NestedDrive.FolderName} on every drive.");
        }

        DriveRoot first = Array.Find(roots, root => root.HasMinio)
            ?? throw new NodeStartException("The conversion is unfinished, but MinIO's files are missing. Mount MinIO's drives.");
        const string CredentialAdvice = "MINIO_ROOT_USER and MINIO_ROOT_PASSWORD to the values that MinIO used (by default, minioadmin)";
        if (model.Conversion is not (ConversionMode.On or ConversionMode.Partial))
        {
            throw new NodeStartException(
                $"{first.Location} is a drive of MinIO or RustFS. To {(first.Record is null ? "convert it" : "resume its conversion")}, "
                + $"set {Variable}=on. {(model.RootCredential is null ? $"Also set {CredentialAdvice}. " : "")}"
                + $"Cairn then copies all data into the folder {NestedDrive.FolderName} on each drive, which needs free space for a "
                + $"second copy. The existing files stay unchanged, so you can go back. See {Manual}.");
        }

        return model.RootCredential ?? throw new NodeStartException($"The conversion needs the root credential. Set {CredentialAdvice}.");
    }

    private static ServerModel Nest(ServerModel model, DriveRoot[] roots)
    {
        int clusterPort = model.Topology.Nodes[0].ClusterPort;
        IReadOnlyList<string> problems = ClusterTopology.Parse(
            [.. roots.Select(root => root.DrivePath)],
            new TopologyOptions { WorkingDirectory = "/", DefaultPort = model.Address.Port, ClusterPort = clusterPort },
            out ClusterTopology? topology);
        return model with
        {
            Topology = topology ?? throw new NodeStartException(problems[0]),
            StateDirectory = GetStateDirectory(model, roots),
        };
    }

    // The list of drives stays outside the roots, because its purpose is to reveal that they are not mounted.
    private static string GetStateDirectory(ServerModel model, DriveRoot[] roots) =>
        model.StateDirectory ?? RememberedDriveFile.FolderAbove([.. roots.Select(root => root.Location)]);

    private static DeploymentId? FindRememberedStore(ServerModel model, DriveRoot[] roots) =>
        new RememberedDriveFile(GetStateDirectory(model, roots)).Read().ByPath
            .FirstOrDefault(drive => roots.Any(root => root.DrivePath == drive.Key)).Value?.Deployment;
}
