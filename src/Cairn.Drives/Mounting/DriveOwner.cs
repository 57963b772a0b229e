using Cairn.Drives.Format;
using Cairn.Drives.Os;

namespace Cairn.Drives.Mounting;

/// <summary>Makes a command change the drives of a stopped node only as the user that runs the node.</summary>
/// <remarks>
/// Purpose: another user, above all root, would leave files that the node cannot open. Root would also follow the links
/// of the drive's owner.
/// Steps: a command calls <see cref="Become"/> once, before it opens any drive. The code that writes to a drive calls
/// <see cref="Demand"/> first.
/// See: docs/design/minio-image.md.
/// </remarks>
public static class DriveOwner
{
    /// <summary>If the process is root, it permanently becomes the ordinary user that owns the drives.</summary>
    /// <remarks>
    /// It chooses the user as a node does. If it cannot become that user, nothing changes, and <see cref="Demand"/>
    /// refuses. No other thread may be opening files.
    /// </remarks>
    public static void Become(IEnumerable<string> drives)
    {
        UnixUser user = drives.Select(FolderOwnership.FindOwner).OfType<UnixUser>().FirstOrDefault(owner => !owner.IsRoot);

        // The runtime loads parts of the binary's folder only when they are first used.
        if (ProcessUser.IsRoot
            && !user.IsRoot
            && ProcessUser.CanBecome(user)
            && ProcessUser.EvaluateAs(user, () => ProcessUser.MayRead(AppContext.BaseDirectory)))
        {
            ProcessUser.Become(user);
        }
    }

    /// <summary>Throws unless this process may change the drive, and the node could open the files that it creates.</summary>
    /// <exception cref="DriveIoException">The message names the cause and the remedy.</exception>
    public static void Demand(string drive)
    {
        if (OsFault.Guard(() => FindObstacle(drive, ProcessUser.Current)) is { } obstacle)
        {
            throw new DriveIoException(DriveFault.Offline, $"The drive at {drive} was not changed: {obstacle}.");
        }
    }

    /// <summary>Returns why the user must not change the drive, as a clause, or null if the user may.</summary>
    public static string? FindObstacle(string drive, UnixUser user)
    {
        string index = Path.Join(drive, DriveFolders.Index);
        if (FolderOwnership.FindOwner(drive) is { IsRoot: false } owner && owner.Id != user.Id && !HasRunNode(user, index))
        {
            return $"it belongs to the user {owner}, who could not open files of the user {user}. Run the command as "
                + $"that user, as with 'docker exec --user {owner}' or \"sudo -u '#{owner.Id}'\"";
        }

        // A file that this user may not open must not be taken for a damaged one.
        return AccessAdvice.For(index);
    }

    // A node can use the drives of an earlier user through a group, as with fsGroup in Kubernetes. Each start adds files
    // to the index. Those of root prove nothing, because a command of an older release may have left them.
    private static bool HasRunNode(UnixUser user, string index) =>
        !user.IsRoot
        && PathStatus.IsFolder(index)
        && ProcessUser.MayRead(index)
        && OwnEntries.List(index).Any(name => PathStatus.FindEntry(Path.Join(index, name))?.Owner == user.Id);
}
