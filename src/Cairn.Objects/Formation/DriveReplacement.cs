using Cairn.Cluster.Agreement;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Store;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Puts an empty drive into the place of a failed drive of this node, while the node runs.</summary>
/// <remarks>
/// The new drive keeps the ID, so neither the layout nor the code changes. If the old drive returns, its mark shows
/// that it is outdated.
/// Steps: (1) check that the other drives are a read quorum; (2) format the folder as a recovering drive, which
/// healing then fills; (3) store the node's vote on the layout there.
/// Step (1) does not demand k shards. Formatting erases nothing, and a store that has lost more drives than its parity
/// covers needs replacements too.
/// Failure: a repeated call completes the work, and so does a restart.
/// </remarks>
public sealed class DriveReplacement(ObjectStore store, AgreementAcceptor acceptor, LayoutWatch watch, TimeProvider time)
{
    private static readonly TimeSpan PollDelay = TimeSpan.FromMilliseconds(50);

    // A bay notices within a second that its drive is gone.
    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromSeconds(3);

    // This covers the longest backoff of a bay, and a slow device.
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Replaces a drive. It cannot be canceled, because step (3) must follow step (2).</summary>
    /// <returns>Null if the drive is being rebuilt, and otherwise the reason as complete sentences.</returns>
    public async Task<string?> RunAsync(DriveId id)
    {
        if (store.Healing.FindBay(id) is not { } bay)
        {
            return $"Drive {id} is not in use on this node. 'cairn admin layout show' lists the drives.";
        }

        try
        {
            bay.Wake();
            await WaitAsync(() => bay.Drive is null && !store.Healing.IsHealing(id), NoticeTimeout);
            if (bay.State != DriveState.Recovering && await TryFormatAsync(bay) is { } refusal)
            {
                return refusal;
            }

            await acceptor.SaveAgainAsync(CancellationToken.None); // (3)
            watch.EnsureVote();
            return null;
        }
        catch (IOException failure)
        {
            return failure.Message;
        }
    }

    private async Task<string?> TryFormatAsync(DriveBay bay)
    {
        if (bay.Drive is not null)
        {
            return $"{bay.Name} was not formatted, because it still holds the drive. Put an empty drive there first.";
        }

        if (bay.IsDispensable?.Invoke() == false) // (1)
        {
            return $"{bay.Name} was not formatted, because too few other drives are online to rebuild it. "
                + "Bring back the original drive or the other offline drives.";
        }

        // A rebuild that began on the old drive would let the empty one vote.
        if (store.Healing.IsHealing(bay.Id))
        {
            return $"{bay.Name} was not formatted, because work on the old drive has not ended yet. Try again in a minute.";
        }

        await bay.FormatEmptyAsync(); // (2)
        await WaitAsync(() => bay.Drive is not null, OpenTimeout);
        return bay.Drive is null ? $"{bay.Name} was formatted, but has not opened yet. Run the command again." : null;
    }

    private async Task WaitAsync(Func<bool> isDone, TimeSpan timeout)
    {
        long began = time.GetTimestamp();
        while (!isDone() && time.GetElapsedTime(began) < timeout)
        {
            await Task.Delay(PollDelay, time);
        }
    }
}
