using Cairn.Drives.Index;
using Cairn.Drives.Reading;
using Cairn.Drives.Registers;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Commit;

/// <summary>Hands the values that an earlier run left pending to <see cref="PendingSlots"/>.</summary>
/// <remarks>
/// The index usually knows their keys. Otherwise, all heads are scanned once. A recall rewrites its head, so the index
/// tracks that head from then on.
/// </remarks>
internal static class PendingRecall
{
    // These share one sync, and leave most of the committer's queue to clients.
    private const int MaxConcurrentRecalls = 64;

    /// <summary>An attempt may read all heads, so one that keeps failing is repeated rarely.</summary>
    public static Backoff Retries { get; } = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(15));

    /// <returns>False if some values were not recalled.</returns>
    /// <exception cref="Os.DriveIoException">The device failed.</exception>
    public static async ValueTask<bool> TryRunAsync(
        IDriveIndex index, Func<FaultOperation, ValueTask<DriveFault>> submit, CancellationToken closing)
    {
        if (index.PendingAtOpening is { } known
            && await RecoveryKeys.FindAsync(index, RecoveryKeys.Recalled) is not null)
        {
            return await TryRecallAsync(known.Select(RegisterKey.FromEncoded), submit, closing);
        }

        bool isRecalled = true;
        PendingScan scan = new(index);
        while (!scan.IsEnd)
        {
            closing.ThrowIfCancellationRequested();
            isRecalled &= await TryRecallAsync(await scan.NextAsync(), submit, closing);
        }

        if (isRecalled && index.PendingAtOpening is not null)
        {
            _ = await submit(new EndRecallOperation());
        }

        return isRecalled;
    }

    private static async ValueTask<bool> TryRecallAsync(
        IEnumerable<RegisterKey> keys, Func<FaultOperation, ValueTask<DriveFault>> submit, CancellationToken closing)
    {
        bool isRecalled = true;
        foreach (RegisterKey[] some in keys.Chunk(MaxConcurrentRecalls))
        {
            closing.ThrowIfCancellationRequested();
            DriveFault[] faults = await Task.WhenAll(some.Select(key => submit(new RecallOperation(key)).AsTask()));

            // A damaged register is repaired as a whole when a read or the scrub finds it.
            isRecalled &= faults.All(fault => fault is DriveFault.None or DriveFault.Corrupt);
        }

        return isRecalled;
    }
}
