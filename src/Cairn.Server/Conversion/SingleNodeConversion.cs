using Cairn.Drives.Mounting;
using Cairn.Migration.Runs;
using Cairn.MinioDrives;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Conversion;

/// <summary>Converts the drives of a single node, or resumes its unfinished conversion.</summary>
/// <remarks>
/// Steps: (1) take the fingerprints of MinIO's files; (2) discard an unfinished copy that was made from other files or secrets;
/// (3) copy and compare on a node that refuses clients; (4) check that MinIO's files are still the same; (5) finish the records.
/// Failure: the next start resumes after any interruption.
/// </remarks>
internal static class SingleNodeConversion
{
    public static async Task<ConversionRecord> RunAsync(ServerModel model, DriveRoot[] roots, ILoggerFactory logs, CancellationToken stop)
    {
        ILogger logger = logs.CreateLogger("Cairn.Server");
        ConvertingDrives drives = new(roots, logger);
        DriveRoot first = drives.First;
        ConversionRun run = new(model, model.RootCredential!, first, logs);
        drives.Check();
        MinioDriveSource source = run.OpenSource([.. roots.Select(root => root.Location)], files: null);
        NestedDrive.EnsureFolder(first.Location);
        await using FileStream exclusion = new(Path.Join(first.Folder, "lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        DriveRoot locked = await DriveRoot.ReadAsync(first.Location);
        if (locked.Problem is not null || locked.Record?.Finished is not null || locked.Record?.Inputs != first.Record?.Inputs)
        {
            throw new NodeStartException(locked.Problem ?? $"Another node is using {first.Location}. Run only one node on these drives.");
        }

        ConversionLog.Status(logger, $"{ConversionRun.Reason} It first scans MinIO's files.");
        await drives.ScanAsync(_ => source.BucketFolders, stop); // (1)
        string inputs = run.ComputeDigest(drives.Fingerprints);
        if (roots.Any(root => root.HasMinio && root.Record?.Inputs != inputs))
        {
            drives.BeginAttempt(new() { Version = ConversionRecord.CurrentVersion, Finished = null, Inputs = inputs }); // (2)
        }

        bool allowsPartial = model.Conversion == ConversionMode.Partial;
        MigrationReport report;
        await using (Node node = await run.StartNodeAsync(service: null, stop))
        {
            report = await run.MigrateAsync(source, node, allowsPartial, checkSpace: null, stop); // (3)
        }

        await drives.ThrowIfChangedAsync(stop); // (4)
        ConversionRecord result = run.Conclude(report, allowsPartial);
        drives.Finish(result); // (5)
        return result;
    }
}
