using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Changes;

/// <summary>Waits until the change log has every change that has been acknowledged so far.</summary>
/// <remarks>
/// Steps: each node waits until its drives (1) have committed the values that were pending, and then (2) have dropped the notes that
/// they had. An acknowledged value is on a write quorum, so (3) a read quorum of such drives in each partition proves that it is in the
/// log. No clock takes part, and nothing is written.
/// Concurrency: any caller.
/// </remarks>
internal sealed class LogBarrier
{
    private const int PageSize = 1000;

    /// <summary>It exceeds the longest pause of the merger.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>A value that nobody could settle in this time is lost, and must not hold back the time of all sites.</summary>
    private static readonly TimeSpan Undecidable = TimeSpan.FromMinutes(20);

    private static readonly DeliveryTopic<int, string[]> Topic =
        new("log-barrier", () => ChangeLogJson.Default.Int32, () => ChangeLogJson.Default.StringArray, _ => false) { IsTask = false };

    private readonly StoreEngine _engine;
    private readonly DeliveryPeers _peers;

    public LogBarrier(StoreEngine engine, DeliveryPeers peers)
    {
        (_engine, _peers) = (engine, peers);
        peers.Serve(Topic, (_, token) => AwaitOwnAsync(token));
    }

    /// <returns>False if too few drives have confirmed it in time.</returns>
    public async ValueTask<bool> TryPassAsync(CancellationToken cancellationToken)
    {
        Task<string[]> own = AwaitOwnAsync(cancellationToken);
        Task<string[][]> others = _peers.AskOthersAsync(Topic, 0, Patience + Patience, cancellationToken);
        await Task.WhenAll(own, others);
        HashSet<string> passed = [.. await own, .. (await others).SelectMany(drives => drives)];
        return _engine.Partitions.All(partition => partition.Quorums.CanRead( // (3)
            partition.Find(position => position.Members.All(member => passed.Contains(member.Id.ToString())))));
    }

    private async Task<string[]> AwaitOwnAsync(CancellationToken cancellationToken)
    {
        DriveHandle[] drives =
            [.. _engine.Drives.Where(drive => drive is { IsOwn: true, State: DriveState.Online, Timing.IsAside: false })];
        bool[] hasPassed = await Task.WhenAll(drives.Select(drive => AwaitAsync(drive, cancellationToken)));
        return [.. drives.Where((_, index) => hasPassed[index]).Select(drive => drive.Id.ToString())];
    }

    private async Task<bool> AwaitAsync(DriveHandle drive, CancellationToken cancellationToken)
    {
        TimeProvider time = _engine.Environment.Time;
        long started = time.GetTimestamp();
        Ballot? last = null;
        for (; time.GetElapsedTime(started) < Patience; await Task.Delay(Period, time, cancellationToken))
        {
            if (last is null && drive.Drive?.FindPending(time.GetElapsedTime(started)).Except(drive.Drive.FindPending(Undecidable))
                .Any(pending => pending.Key.Space == RegisterSpace.Objects) != false) // (1)
            {
                continue;
            }

            last ??= await FindLastNoteAsync(drive);
            if (last is null || await drive.ListNotesAsync(Ballot.Zero, 1) is not { IsOk: true } first)
            {
                return false;
            }

            if (first.Value is not [var oldest] || oldest.Ballot > last) // (2)
            {
                return true;
            }
        }

        return false;
    }

    private static async ValueTask<Ballot?> FindLastNoteAsync(DriveHandle drive)
    {
        Ballot last = Ballot.Zero;
        while (await drive.ListNotesAsync(last, PageSize) is { IsOk: true } page)
        {
            last = page.Value is [.., var newest] ? newest.Ballot : last;
            if (page.Value.Count < PageSize)
            {
                return last;
            }
        }

        return null;
    }
}
