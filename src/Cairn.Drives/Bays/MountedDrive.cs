using Cairn.Drives.Local;

namespace Cairn.Drives.Bays;

/// <summary>An open drive, with the callbacks that check its presence and close it.</summary>
/// <param name="Drive">The drive.</param>
/// <param name="IsPresentAsync">
/// Checks whether the path still leads to the same folder that was opened. It waits for the device.
/// </param>
/// <param name="ReleaseAsync">Closes the drive and releases its resources.</param>
public sealed record MountedDrive(
    LocalDrive Drive, Func<ValueTask<bool>> IsPresentAsync, Func<ValueTask> ReleaseAsync)
{
    /// <summary>Whether the drive was opened in a restricted way for lack of space, and has enough space now.</summary>
    public Func<bool> NeedsReopening { get; init; } = static () => false;

    /// <summary>Deletes the indexes that repairs have replaced. It throws DriveIoException if the device fails.</summary>
    public Func<Task> DeleteOldIndexesAsync { get; init; } = static () => Task.CompletedTask;
}
