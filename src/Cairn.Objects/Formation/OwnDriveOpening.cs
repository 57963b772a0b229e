using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>Opens the drives of this node, and waits for them where it had some.</summary>
/// <remarks>
/// Purpose: a machine may start the node before it has mounted the drives. One drive is enough to go on: the bays take in the
/// others as they come, and the formation of the store waits for as many as it needs.
/// </remarks>
public static class OwnDriveOpening
{
    // A mount that comes late should not cost much more time than it takes itself.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <param name="paths">In the order of their positions.</param>
    /// <param name="options">What the drives share, with what is remembered of them.</param>
    /// <param name="logger">Told what is waited for.</param>
    /// <param name="stop">Gives up.</param>
    /// <exception cref="DriveIoException">The node must not start with these paths.</exception>
    /// <exception cref="FormationException">Another process has all of the drives.</exception>
    public static async Task<LocalDriveSet> OpenAsync(
        IReadOnlyList<string> paths, OsDriveOptions options, ILogger logger, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(options);
        WaitingLog log = new(logger);
        while (await LocalDriveSet.FindWaitAsync(paths, options) is { } wait)
        {
            log.Tell(wait);
            await Task.Delay(Pause, options.Time, stop);
        }

        LocalDriveSet drives = await LocalDriveSet.OpenAsync(paths, options);
        if (drives.FindOtherUser() is { } problem)
        {
            await drives.DisposeAsync();
            throw new FormationException(problem);
        }

        return drives;
    }

    /// <summary>Notes that a store has the drives, on them and outside of them. To be done before anything is stored.</summary>
    /// <remarks>The store serves without it; the operator is told what that means.</remarks>
    public static async ValueTask RememberAsync(LocalDriveSet drives, RememberedDriveFile memory, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(drives);
        ArgumentNullException.ThrowIfNull(memory);
        try
        {
            if (drives.Plan.LeavesOut)
            {
                await drives.SettleAsync();
            }

            drives.Remember(memory);
        }
        catch (DriveIoException failure)
        {
            Log.DrivesNotRemembered(logger, memory.FilePath, failure.Message);
        }
    }
}
