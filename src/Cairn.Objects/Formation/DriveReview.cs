using Cairn.Cluster.Agreement;
using Cairn.Drives.Inspection;
using Cairn.Drives.Marks;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Objects.RestoredDrives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Checks the drives of a stopped node against each other, to tell whether those in doubt have lost anything.</summary>
/// <remarks>
/// The drives also hold a hearing, as when their node starts. A comparison of entries cannot replace it, because a delete
/// that an old snapshot has missed leaves no entry on the other drives.
/// </remarks>
public sealed class DriveReview
{
    /// <summary>In the order of the paths.</summary>
    public required IReadOnlyList<ReviewedDrive> Drives { get; init; }

    /// <summary>Drives of this node that the store has and that were not named: what only they know cannot be seen.</summary>
    public required int Unseen { get; init; }

    /// <summary>Whether the store has other nodes whose drives were not named.</summary>
    public bool HasOtherNodes { get; init; }

    /// <summary>Reads the drives and changes nothing.</summary>
    /// <param name="paths">All drives of the node.</param>
    /// <param name="cancellationToken">Ends the check.</param>
    public static async Task<DriveReview> RunAsync(IReadOnlyList<string> paths, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(paths);
        List<OfflineDrive> open = [];
        List<Testimony> testimonies = [];
        try
        {
            ReviewedDrive[] drives = new ReviewedDrive[paths.Count];
            for (int i = 0; i < drives.Length; i++)
            {
                drives[i] = await OpenAsync(paths[i], open, testimonies, cancellationToken);
            }

            StoreLayout? layout = await FindLayoutAsync(open, cancellationToken);
            Dictionary<DriveId, DriveTrust> findings = Judge(layout, testimonies);
            IReadOnlyList<DriveLosses> losses = await DriveComparison.RunAsync(
                open, findings.Keys.ToHashSet(), (register, drive) => layout is null || Holds(layout, register, drive), cancellationToken);
            (int own, int others) = layout is null ? default : CountUnseen(layout, open);
            bool canCompare = layout is not null && others == 0 && open.Count + own > 1;
            for (int i = 0; i < open.Count; i++)
            {
                int place = Array.FindIndex(drives, drive => drive.Path == open[i].Path);
                drives[place] = drives[place] with
                {
                    Losses = losses[i],
                    Finding = findings.TryGetValue(open[i].Format.Drive, out DriveTrust finding) ? finding : null,
                    HasUnknownLosses = open[i].IsDoubted && !canCompare,
                };
            }

            return new DriveReview { Drives = drives, Unseen = own, HasOtherNodes = others > 0 };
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
        string path, List<OfflineDrive> open, List<Testimony> testimonies, CancellationToken cancellationToken)
    {
        try
        {
            OfflineDrive drive = await OfflineDrive.OpenAsync(path);
            open.Add(drive);
            testimonies.Add(await drive.TestifyAsync());
            return new ReviewedDrive(path)
            {
                IsDoubted = drive.IsDoubted,
                IsMerging = drive.Status.Cleanup == DriveCleanup.Merge,
                HasLog = drive.HasLog,
                Report = await drive.InspectAsync(readsShards: false, cancellationToken),
            };
        }
        catch (DriveIoException failure)
        {
            return new ReviewedDrive(path) { Problem = failure.Message };
        }
    }

    // A recorded finding stands, because its witness may be on another node.
    private static Dictionary<DriveId, DriveTrust> Judge(StoreLayout? layout, List<Testimony> testimonies)
    {
        Hearing hearing = new(layout?.Drives ?? [], testimonies);
        Dictionary<DriveId, DriveTrust> findings = [];
        foreach (Testimony drive in testimonies.Where(testimony => hearing.IsSuspected(testimony.Drive)))
        {
            bool isRefused = drive.Trust == DriveTrust.Refused || hearing.FindCharge(drive.Drive) is { IsRefused: true };
            findings[drive.Drive] = isRefused ? DriveTrust.Refused : DriveTrust.Outdated;
        }

        return findings;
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

    private static (int Own, int Others) CountUnseen(StoreLayout layout, List<OfflineDrive> drives)
    {
        HashSet<DriveId> seen = [.. drives.Select(drive => drive.Format.Drive)];
        string? node = layout.Drives.FirstOrDefault(drive => seen.Contains(drive.Id))?.Node;
        LayoutDrive[] unseen = [.. layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left && !seen.Contains(drive.Id))];
        return (unseen.Count(drive => drive.Node == node), unseen.Count(drive => drive.Node != node));
    }
}
