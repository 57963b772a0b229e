using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>The checks at the end of a run of one store, after the clients and the faults have ended.</summary>
internal sealed class FinalChecks(
    SimStore store, Nemesis nemesis, StoreAudit audit, ChangeAudit changes, SimRandom random)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(2);

    private readonly World _world = store.World;

    /// <summary>The least time for which the store is left alone. A shorter time makes a run cheaper.</summary>
    public TimeSpan ShortestWait { get; init; } = LongestWait;

    /// <summary>Reads further objects whenever the keys of the clients are read.</summary>
    public Func<Task> ReadMoreAsync { get; init; } = static () => Task.CompletedTask;

    /// <summary>Waits until the store has healed itself, and fails the run if it does not.</summary>
    public async Task AwaitQuiescenceAsync()
    {
        // Drives that kept silent are asked again from time to time; commits and repairs on their way arrive.
        await WaitAsync(IsSettled);
        if (nemesis.HasRotted)
        {
            await store.ScrubAsync();
            await WaitAsync(IsSettled);
        }

        await AwaitWholeAsync("after all faults");
        if (await changes.EnsureBegunAsync())
        {
            await _world.DelayAsync(TimeSpan.FromSeconds(15));
        }

        // What dead or impatient writers have left is settled without a client.
        if (store.FindHalfDone(TimeSpan.FromMinutes(1)) is { } bay)
        {
            throw _world.Fail($"{bay.Name} still holds a value that waits for its commit.");
        }
    }

    /// <summary>Checks the store, which must be quiescent.</summary>
    public async Task RunAsync()
    {
        await ReadAllAsync("auditor");
        await audit.DecideAsync();
        await changes.CheckAsync("after all faults");
        await audit.RunFirstCalmPhaseAsync();
        await store.RestartAsync(losesPower: true);
        await ReadAllAsync("auditor after a power loss");
        await AuditWithoutParityAsync();
        await changes.CheckAsync("at the end");
        await AssertCleanAsync();
    }

    /// <summary>Ends the run with a calm phase, and checks the whole history.</summary>
    public async Task ConcludeAsync()
    {
        await AwaitWholeAsync("after an orderly stop");
        await audit.RunLastCalmPhaseAsync();
        audit.Conclude();
    }

    private bool IsSettled() => store.IsEveryoneIdle && store.FindHalfDone(TimeSpan.Zero) is null;

    private async Task WaitAsync(Func<bool> isDone)
    {
        TimeSpan end = _world.Now + LongestWait;
        do
        {
            await _world.DelayAsync(ShortestWait);
        }
        while (_world.Now < end && !isDone());
    }

    private async Task AwaitWholeAsync(string when)
    {
        if (!await store.TryAwaitWholeAsync(TimeSpan.FromMinutes(30)))
        {
            throw _world.Fail($"The store does not become whole {when}: {store.Condition()}");
        }
    }

    private async Task ReadAllAsync(string name)
    {
        await audit.ReadAllAsync(name);
        await ReadMoreAsync();
    }

    /// <summary>What parity is for: as many drives as it covers go away, and everything is still there.</summary>
    private async Task AuditWithoutParityAsync()
    {
        // The start before this one was not clean: writes whose coordinator died are being finished.
        await WaitAsync(IsSettled);
        await AwaitWholeAsync("after a power loss");
        var places = Enumerable.Range(0, store.Disks.Count).ToList();
        for (int count = store.Layout.StandardParity; count > 0; count--)
        {
            int place = random.Pick(places);
            places.Remove(place);
            store.Disks[place].Remove();
        }

        await ReadAllAsync("auditor without parity");
        foreach (SimDisk disk in store.Disks.Where(d => !d.IsPresent))
        {
            disk.Return();
        }

        await AwaitWholeAsync("after its drives returned");
    }

    /// <summary>An orderly stop leaves no open file, and a start no shard that nobody refers to.</summary>
    private async Task AssertCleanAsync()
    {
        // A drive whose index was begun anew keeps what lies on it until it is rebuilt, and looks for orphans at the start
        // after that.
        await AwaitWholeAsync("before an orderly stop");
        await store.StopAsync();
        await store.StartAsync();
        await WaitAsync(() => store.Disks.All(disk => SimDrive.FindOrphan(disk) is null));
        foreach (SimDisk disk in store.Disks)
        {
            if (SimDrive.FindOrphan(disk) is { } orphan)
            {
                throw _world.Fail($"{disk.Name}: an orphan is left after a start: {orphan}.");
            }
        }
    }
}
