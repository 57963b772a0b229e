using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Kills the coordinators in the middle of a swap, and takes drives away before they start again.</summary>
/// <remarks>
/// What must hold: the archive can be read without those drives. They are no more than the weaker code can lose and
/// still have a write quorum. The run must have no other faults.
/// </remarks>
internal sealed class SwapInterruption(SimStore store, Archive archive, IEnumerable<ErasureCode> codes)
{
    private readonly SimRandom _random = SimRandom.Named(store.World.Seed, "interruption");

    /// <param name="archived">No archived value has a higher ballot, and no other value has a lower birth.</param>
    /// <param name="change">Completes when the change has ended.</param>
    public async Task RunAsync(Ballot archived, Task change)
    {
        SimSignal interrupted = new();
        Task due = interrupted.Next;
        int accepts = _random.Between(1, codes.Max(code => code.Total));
        store.Elasticity!.Calls.Accepted += request =>
        {
            RegisterEntry entry = request.Entry;
            if (entry.Data.Count > 0 && entry.Birth <= archived && entry.Ballot > archived && --accepts == 0)
            {
                interrupted.Raise();
            }
        };
        if (await Task.WhenAny(due, change) != due)
        {
            return;
        }

        store.Kill(losesPower: _random.Chance(0.5));
        int spare = codes.Min(code => code.Total - WidthTable.WriteQuorumFor(code));
        SimDisk[] missing = [.. store.Disks.OrderBy(_ => _random.NextUInt64()).Take(spare)];
        Array.ForEach(missing, disk => disk.Remove());
        await store.StartAsync();
        await archive.CheckAsync();
        Array.ForEach(missing, disk => disk.Return());
    }
}
