using Cairn.Cluster.Topology;
using Cairn.Drives.Format;
using Cairn.Drives.Mounting;
using Cairn.Server.Composition;
using Cairn.Server.Conversion.Nodes;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using static Cairn.Server.Options.ConversionSettings;

namespace Cairn.Server.Conversion;

/// <summary>Decides before a node starts whether its drives are ordinary ones, MinIO's, or already converted.</summary>
/// <remarks>
/// Invariant: a store that may have served clients is never converted again, because that would undo their changes.
/// See: docs/migrate/minio-drives.md, docs/design/conversion.md.
/// </remarks>
internal static class InPlaceStart
{
    /// <summary>A late mount should not delay the start much further.</summary>
    private static readonly TimeSpan MountPollPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Converts the drives if that is needed and allowed, and returns the model with which the node serves clients.</summary>
    public static async Task<ServerModel> PrepareAsync(ServerModel model, ILoggerFactory logs, CancellationToken stop)
    {
        ILogger logger = logs.CreateLogger("Cairn.Server");
        TopologyNode own = await Node.FindOwnNodeAsync(model, logger, stop);
        string[] paths = [.. model.Topology.AsGiven.Where(own.Endpoints.Contains).Select(drive => drive.Path)];
        if (await FindRootsAsync(model, paths, logger, stop) is not { } roots)
        {
            return model;
        }

        ServerModel nested = model with { HasNestedDrives = true, StateDirectory = GetStateDirectory(model, roots) };
        bool keepsUnrecordedStore = model.Conversion == ConversionMode.Keep
            && roots.All(root => root is { Record: null, Problem: null }) && roots.Any(root => root.Format is not null);
        if (!roots.Any(root => root.IsConverted) && !keepsUnrecordedStore)
        {
            CheckConversion(model, roots);

            // The node must not wait for the drives of a copy that was deleted in order to start over.
            ServerModel converting = nested with { ForgottenStore = FindRemembered(model, roots)?.Deployment };
            ConversionRecord? result = await ConvertAsync(converting, own, roots, logs, stop);
            roots = await Task.WhenAll(roots.Select(root => DriveRoot.ReadAsync(root.Location)));
            if (result is null || !roots.Any(root => root.HasFolder))
            {
                ConversionLog.Warning(logger, $"{Variable} has no effect, because no node has MinIO's files that are not converted.");
                return WithResult(model, result);
            }

            ConversionLog.Status(logger, $"The conversion has finished, and the node restarts to serve clients. See {result.ReportPath}.");
        }

        ConvertedDrives.Check(roots, model.Conversion, logger, stop);
        return WithResult(nested, Array.Find(roots, root => root.IsConverted)?.Record);
    }

    private static async Task<ConversionRecord?> ConvertAsync(
        ServerModel model, TopologyNode own, DriveRoot[] roots, ILoggerFactory logs, CancellationToken stop)
    {
        if (!model.Topology.IsDistributed)
        {
            return await SingleNodeConversion.RunAsync(model, roots, logs, stop);
        }

        await using ClusterConversion conversion = new(model, own, roots, logs);
        return await conversion.RunAsync(stop);
    }

    // A node that is late, or has lost its records, learns from the others that the conversion has finished.
    private static ServerModel WithResult(ServerModel model, ConversionRecord? result) => result is null
        ? model
        : model with { ConversionService = new ConversionService(new NodeReport { Result = result with { Folders = null } }) };

    /// <returns>Null if the drives have nothing to do with MinIO.</returns>
    private static async Task<DriveRoot[]?> FindRootsAsync(ServerModel model, string[] paths, ILogger logger, CancellationToken stop)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            Task<DriveRoot>[] reads = [.. paths.Select(DriveRoot.ReadAsync)];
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

            if (FindRemembered(model, roots)?.Deployment is not { } store || store == model.ForgottenStore || AreReplaced(model, roots))
            {
                if (JoinsWithEmptyDrives(model, roots))
                {
                    return roots;
                }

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

    private static void CheckConversion(ServerModel model, DriveRoot[] roots)
    {
        if (roots.Select(root => root.Problem).OfType<string>().FirstOrDefault() is { } problem)
        {
            throw new NodeStartException($"{problem} The node cannot determine whether the drives were converted. See {Manual}.");
        }

        // A pending result needs no further consent, and only the other nodes can complete it.
        if (roots.Any(root => root.Record is { IsPending: true }))
        {
            return;
        }

        if (roots.All(root => root.Record is null) && Array.Find(roots, root => Path.Exists(root.DrivePath)) is { } unrecorded)
        {
            throw new NodeStartException(
                $"{unrecorded.Folder} holds a Cairn drive, but no drive has a record of the conversion. Mount all drives. To serve the "
                + $"store as it is, set {Variable}=keep. To discard it, delete the folder {NestedDrive.FolderName} on every drive.");
        }

        // A node of a cluster may never have had any of MinIO's files.
        if (!roots.Any(root => root.HasMinio) && (!model.Topology.IsDistributed || roots.Any(root => root.Record?.Folders is not null)))
        {
            throw new NodeStartException("The conversion is unfinished, but MinIO's files are missing. Mount MinIO's drives.");
        }

        DriveRoot first = Array.Find(roots, root => root.HasMinio) ?? roots[0];
        const string CredentialAdvice = "MINIO_ROOT_USER and MINIO_ROOT_PASSWORD to the values that MinIO used (by default, minioadmin)";
        if (model.Conversion is not (ConversionMode.On or ConversionMode.Partial))
        {
            throw new NodeStartException(
                $"{first.Location} is a drive of MinIO or RustFS. To {(first.Record is null ? "convert it" : "resume its conversion")}, "
                + $"set {Variable}=on{(model.Topology.IsDistributed ? " on every node" : "")}. "
                + (model.RootCredential is null ? $"Also set {CredentialAdvice}. " : "")
                + $"Cairn then copies all data into the folder {NestedDrive.FolderName} on each drive, which needs free space for a "
                + $"second copy. The existing files stay unchanged, so you can go back. See {Manual}.");
        }

        if (model.RootCredential is null)
        {
            throw new NodeStartException($"The conversion needs the root credential. Set {CredentialAdvice}.");
        }
    }

    // The list of drives stays outside the roots, because its purpose is to reveal that they are not mounted.
    private static string GetStateDirectory(ServerModel model, DriveRoot[] roots) =>
        model.StateDirectory ?? RememberedDriveFile.FolderAbove([.. roots.Select(root => root.Location)]);

    private static IReadOnlyDictionary<string, RememberedDrive> ReadRemembered(ServerModel model, DriveRoot[] roots) =>
        new RememberedDriveFile(GetStateDirectory(model, roots)).Read().ByPath;

    private static RememberedDrive? FindRemembered(ServerModel model, DriveRoot[] roots) =>
        ReadRemembered(model, roots).FirstOrDefault(drive => roots.Any(root => root.DrivePath == drive.Key)).Value;

    /// <summary>Whether all drives of a cluster's node are empty, but are mounted where the converted ones were.</summary>
    private static bool AreReplaced(ServerModel model, DriveRoot[] roots)
    {
        IReadOnlyDictionary<string, RememberedDrive> remembered = ReadRemembered(model, roots);
        return model.Topology.IsDistributed && roots.All(root => root.Problem is null
            && DriveProber.Probe(root.DrivePath) is { Finding: DriveFinding.Empty } probe
            && (remembered.GetValueOrDefault(root.DrivePath) is not { } before || before.MountPoint == probe.MountPoint));
    }

    /// <summary>Whether a node without any data asks the others for a conversion. One that had ordinary drives waits for those.</summary>
    private static bool JoinsWithEmptyDrives(ServerModel model, DriveRoot[] roots) =>
        model is { Topology.IsDistributed: true, Conversion: ConversionMode.On or ConversionMode.Partial }
        && !ReadRemembered(model, roots).Keys.Intersect(roots.Select(root => root.Location)).Any();
}
