using Cairn.Cluster.Agreement;
using Cairn.Drives.Inspection;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Checks the drives of a stopped node against each other, to tell whether those in doubt have lost anything.</summary>
public sealed class DriveReview
{
    /// <summary>In the order of the paths.</summary>
    public required IReadOnlyList<ReviewedDrive> Drives { get; init; }

    /// <summary>Drives of this node that the store has and that were not named: what only they know cannot be seen.</summary>
    public required int Unseen { get; init; }

    /// <summary>Reads the drives and changes nothing.</summary>
    /// <param name="paths">All drives of the node.</param>
    /// <param name="cancellationToken">Ends the check.</param>
    public static async Task<DriveReview> RunAsync(IReadOnlyList<string> paths, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(paths);
        List<OfflineDrive> open = [];
        try
        {
            ReviewedDrive[] drives = new ReviewedDrive[paths.Count];
            for (int i = 0; i < drives.Length; i++)
            {
                drives[i] = await OpenAsync(paths[i], open, cancellationToken);
            }

            StoreLayout? layout = await FindLayoutAsync(open, cancellationToken);
            IReadOnlyList<DriveLosses> losses = await DriveComparison.RunAsync(
                open, (register, drive) => layout is null || Holds(layout, register, drive), cancellationToken);
            for (int i = 0; i < open.Count; i++)
            {
                int place = Array.FindIndex(drives, drive => drive.Path == open[i].Path);
                drives[place] = drives[place] with { Losses = losses[i] };
            }

            return new DriveReview { Drives = drives, Unseen = layout is null ? 0 : CountUnseen(layout, open) };
        }
        finally
        {
            foreach (OfflineDrive drive in open)
            {
                await drive.DisposeAsync();
            }
        }
    }

    private static async Task<ReviewedDrive> OpenAsync(
        string path, List<OfflineDrive> open, CancellationToken cancellationToken)
    {
        try
        {
            OfflineDrive drive = await OfflineDrive.OpenAsync(path);
            open.Add(drive);
            return new ReviewedDrive(path)
            {
                IsDoubted = drive.IsDoubted,
                HasLog = drive.HasLog,
                Report = await drive.InspectAsync(readsShards: false, cancellationToken),
            };
        }
        catch (DriveIoException failure)
        {
            return new ReviewedDrive(path) { Problem = failure.Message };
        }
    }

    // The newest of several: a drive may have been away.
    private static async Task<StoreLayout?> FindLayoutAsync(List<OfflineDrive> drives, CancellationToken cancellationToken)
    {
        AgreedDocument? newest = null;
        foreach (OfflineDrive drive in drives)
        {
            if (await drive.ReadDocumentAsync(DriveAcceptorStore.Document, cancellationToken) is { } document
                && StoredVotes.DecodeUnchecked(document)?.Document is { } agreed
                && agreed.Version > (newest?.Version ?? 0))
            {
                newest = agreed;
            }
        }

        return newest is null ? null : LayoutFormation.Decode(newest);
    }

    private static bool Holds(StoreLayout layout, RegisterKey register, DriveId drive)
    {
        foreach (ushort index in layout.DrivesOf(StoreLayout.PartitionOf(register)))
        {
            if (layout.Drives[index].Id == drive)
            {
                return true;
            }
        }

        return false;
    }

    private static int CountUnseen(StoreLayout layout, List<OfflineDrive> drives)
    {
        HashSet<DriveId> seen = [.. drives.Select(drive => drive.Format.Drive)];
        string? node = layout.Drives.FirstOrDefault(drive => seen.Contains(drive.Id))?.Node;
        return layout.Drives.Count(drive => drive.Node == node && drive.Duty != LayoutDuty.Left && !seen.Contains(drive.Id));
    }
}
