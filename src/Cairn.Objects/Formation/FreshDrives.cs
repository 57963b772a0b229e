using Cairn.Drives;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Formation;

/// <summary>Drives that no store has had yet and that are nobody's successors: there is no vote that they can have lost.</summary>
public static class FreshDrives
{
    /// <summary>Lets the drives of a new node vote, except those that took another one's place.</summary>
    /// <exception cref="FormationException">A drive failed.</exception>
    public static async ValueTask EndFirstRecoveryAsync(IEnumerable<IDrive> drives, StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(drives);
        ArgumentNullException.ThrowIfNull(layout);
        foreach (IDrive drive in drives.Where(drive => !layout.IsSuccessor(drive.Id)))
        {
            DriveFault fault = await drive.EndRecoveryAsync(CancellationToken.None);
            if (fault != DriveFault.None)
            {
                throw new FormationException($"Drive {drive.Id} was created but cannot be used ({fault}). Restart the node.");
            }
        }
    }

    /// <summary>Lets the drives vote that a layout has just added. If this fails for a drive, healing rebuilds it.</summary>
    /// <remarks>A wider code gives positions to such a drive at once, but the drive has not voted in any of them.</remarks>
    public static async ValueTask EndRecoveryAsync(IEnumerable<IDrive> added, StoreLayout layout)
    {
        ArgumentNullException.ThrowIfNull(added);
        ArgumentNullException.ThrowIfNull(layout);
        foreach (IDrive drive in added.Where(drive => !layout.IsSuccessor(drive.Id)))
        {
            _ = await drive.EndRecoveryAsync(CancellationToken.None);
        }
    }
}
