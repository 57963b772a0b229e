using Cairn.Drives.Mounting;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;
using static Cairn.Server.Options.ConversionSettings;

namespace Cairn.Server.Conversion;

/// <summary>Checks converted drives at every start. It scans MinIO's files only if MinIO has run since the last check.</summary>
internal static class ConvertedDrives
{
    /// <exception cref="NodeStartException">MinIO may have newer data than Cairn.</exception>
    public static void Check(DriveRoot[] roots, ConversionMode mode, ILogger logger, CancellationToken stop)
    {
        if (Array.Find(roots, root => root.IsConverted)?.Record is not { Finished: { } finished } record)
        {
            return;
        }

        foreach (DriveRoot root in roots)
        {
            try
            {
                CheckDrive(root, record, mode, logger, stop);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A full or failing drive must not keep the others from serving.
                ConversionLog.Warning(logger, $"The record of the conversion in {root.Folder} cannot be updated. {failure.Message}");
            }
        }

        if (roots.Any(root => root.HasMinio))
        {
            ConversionLog.RollbackIsPossible(logger, finished);
            if (!record.IsComplete)
            {
                ConversionLog.Warning(logger, $"Some items were not converted and exist only in MinIO's files. See {record.ReportPath}.");
            }
        }
    }

    private static void CheckDrive(DriveRoot root, ConversionRecord finished, ConversionMode mode, ILogger logger, CancellationToken stop)
    {
        if (root.Problem is not null)
        {
            ConversionLog.Warning(logger, root.Problem);
        }
        else if (root.Record is not { Finished: not null, IsPending: false })
        {
            // A replacement drive gets the record too, so that it outlives the original drives.
            if (root.Format is not null)
            {
                root.Write(finished.ContinueFrom(root.Record) with { LastActivity = default });
            }
        }
        else if (root.HasMinio && root.LastActivity != root.Record.LastActivity && mode != ConversionMode.Keep)
        {
            string status = $"MinIO may have run on {root.Location} since the conversion. The node is checking its files for changes.";
            ConversionLog.Status(logger, status);
            if (root.FindChangedFolder(stop) is { } changed)
            {
                throw new NodeStartException(
                    $"MinIO's files in {changed} have changed since the conversion on {finished.Finished:u}, and Cairn does not have "
                    + $"those changes. To serve Cairn's data anyway, set {Variable}=keep. To discard all of Cairn's data and keep only "
                    + $"what MinIO has now, delete the folder {NestedDrive.FolderName} on every drive of every node. "
                    + $"To combine both, see {Manual}.");
            }

            root.Write(root.Record with { LastActivity = root.LastActivity });
        }
        else if (!root.IsRecordIntact)
        {
            try
            {
                root.Write(root.Record);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A drive that is full or refuses writes still serves reads. The next start tries again.
            }
        }
    }
}
