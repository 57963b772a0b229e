using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.MinioDrives;

namespace Cairn.Server.Conversion;

/// <summary>Removes MinIO's files from converted drives.</summary>
/// <remarks>
/// Invariant: only the folders that the conversion recorded are removed, and only after all drives have passed every check.
/// Failure: each folder is moved into Cairn's folder before it is deleted. After an interruption, the folders that remain in place are
/// therefore unchanged and pass the checks again.
/// </remarks>
internal static class MinioRemoval
{
    /// <summary>Returns the reason why MinIO's files must stay, or null if they can be removed.</summary>
    /// <exception cref="IOException">A drive cannot be read, or MinIO is running.</exception>
    public static string? FindObstacle(DriveRoot[] roots, TextWriter progress, CancellationToken cancellationToken)
    {
        if (roots.Select(root => root.Problem).OfType<string>().FirstOrDefault() is { } problem)
        {
            throw new IOException(problem);
        }

        if (roots.Select(FindRecordObstacle).OfType<string>().FirstOrDefault() is { } obstacle)
        {
            return obstacle;
        }

        var drives = roots.Select(root => root.Format!).MaxBy(format => format.Epoch)!.Drives.ToHashSet();
        if (roots.Length != drives.Count || !drives.SetEquals(roots.Select(root => root.Format!.Drive)))
        {
            return $"Specify exactly the drives that the node runs on. It has {drives.Count}.";
        }

        MinioProcess.ThrowIfRunning(roots);
        foreach (DriveRoot root in roots)
        {
            progress.WriteLine($"Checking MinIO's files in {root.Location}");
            if (root.FindChangedFolder(cancellationToken) is { } changed)
            {
                return $"The files in {changed} have changed since the conversion or cannot be read, so Cairn may lack some of their data.";
            }
        }

        // This node's files can be unchanged although MinIO wrote to other nodes, which would then refuse to start.
        if (roots.Any(root => root is { HasMinio: true, Record.Attempt: not null } && root.LastActivity != root.Record.LastActivity))
        {
            return "MinIO has run since this node last checked its files, and may have written to other nodes. Start Cairn on all "
                + "nodes first. If they all start without the mode keep, run the command again.";
        }

        return roots.Any(root => root.HasMinio && MinioFiles.ReadLastActivity(root.Location) != root.LastActivity)
            ? "MinIO wrote to the drives during the check. Stop it, and run the command again."
            : null;
    }

    /// <summary>Lists MinIO's folders on a drive, with the system folders first.</summary>
    public static string[] ListFolders(DriveRoot root) =>
    [
        .. (root.Record?.Folders ?? []).Keys.OrderByDescending(MinioDriveSource.SystemFolders.Contains)
            .Select(name => Path.Join(root.Location, name)).Where(PathStatus.IsEntry),
    ];

    /// <summary>Removes the folders. <see cref="FindObstacle"/> must have found nothing.</summary>
    public static void Remove(DriveRoot[] roots, TextWriter progress, CancellationToken cancellationToken)
    {
        foreach (DriveRoot root in roots)
        {
            string trash = Directory.CreateDirectory(GetTrash(root)).FullName;
            Array.ForEach(ListFolders(root), folder => Directory.Move(folder, Path.Join(trash, Path.GetFileName(folder))));
            NestedDrive.EnsureFolder(root.Location);
        }

        foreach (DriveRoot root in roots)
        {
            foreach (string folder in Directory.GetDirectories(GetTrash(root)))
            {
                cancellationToken.ThrowIfCancellationRequested();
                progress.WriteLine($"Removing {Path.Join(root.Location, Path.GetFileName(folder))}");
                Directory.Delete(folder, recursive: true);
            }

            Directory.Delete(GetTrash(root), recursive: true);
        }
    }

    private static string GetTrash(DriveRoot root) => Path.Join(root.Folder, "removed");

    private static string? FindRecordObstacle(DriveRoot root) => root switch
    {
        { Format: null } => $"{root.Location} does not hold a converted drive. Check the path, and start the node on the drives first.",
        { Record: { Finished: null } or { IsPending: true } } => "The conversion has not finished. Start the node to resume it.",
        { Record: { } record, Format: { } format } when record.Store != format.Deployment.ToString() =>
            $"The store in {root.Folder} is not the one that the conversion created, so it may lack MinIO's data.",
        { Record.IsComplete: false } => $"The conversion left out some items. They are listed in {root.Record.ReportPath}.",
        { HasMinio: true, Record: null or { Folders: null } } => $"MinIO's files in {root.Location} were not part of the conversion.",
        { Record.Folders: { } folders } when folders.ContainsValue(MinioFiles.Unreadable) =>
            $"The conversion could not list all files in {root.Location}, so it is unknown whether they have changed.",
        _ => null,
    };
}
