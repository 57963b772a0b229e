using Cairn.Objects;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>A key stays readable if as many drives as writes survive are lost during or right after a write.</summary>
[Trait("suite", "gate")]
public sealed class SpareShardTests
{
    private const string Key = "key";
    private const int Seeds = 12;

    public static TheoryData<int, int> Codes { get; } = new()
    {
        { 2, 1 }, { 2, 2 }, { 3, 1 }, { 4, 4 }, { 6, 2 }, { 12, 4 },
    };

    [Theory]
    [MemberData(nameof(Codes))]
    public void A_write_that_some_drives_missed_survives_the_loss_of_others(int data, int parity) =>
        Run(data, parity, async (scenario, random) =>
        {
            SimDisk[] disks = [.. scenario.Store.Disks.OrderBy(_ => random.NextUInt64())];
            int tolerance = disks.Length - scenario.Store.Layout.WriteQuorum;
            SimDisk[] hanging = disks[..(1 + random.Next(tolerance))];
            Content content = scenario.Contents.Create(random.Pick([900, 40_000]));
            Task<ObjectError> put = scenario.PutAsync(Key, content);
            await scenario.World.DelayAsync(random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(2)));
            Array.ForEach(hanging, disk => disk.Faults.Hang());
            TimeSpan began = scenario.World.Now;

            Assert.Equal(ObjectError.None, await put);
            Assert.InRange((scenario.World.Now - began).TotalSeconds, 0, 8);
            scenario.Store.Kill(losesPower: true);
            Array.ForEach(hanging, disk => disk.Faults.Release());
            Array.ForEach(disks[^tolerance..], disk => disk.Remove());
            await scenario.Store.StartAsync();

            Assert.Equal((ObjectError.None, content), await scenario.GetAsync(Key));
        });

    [Theory]
    [MemberData(nameof(Codes))]
    public void An_interrupted_write_leaves_the_old_or_the_new_content(int data, int parity) =>
        Run(data, parity, async (scenario, random) =>
        {
            SimDisk[] disks = [.. scenario.Store.Disks.OrderBy(_ => random.NextUInt64())];
            int tolerance = disks.Length - scenario.Store.Layout.WriteQuorum;
            Content[] contents = [scenario.Contents.Create(900), scenario.Contents.Create(900)];
            Assert.Equal(ObjectError.None, await scenario.PutAsync(Key, contents[0]));
            await scenario.World.DelayAsync(TimeSpan.FromSeconds(1));
            SimDisk[] hanging = disks[..(1 + random.Next(disks.Length - tolerance))];
            Array.ForEach(hanging, disk => disk.Faults.Hang());
            Task put = scenario.PutAsync(Key, contents[1]);
            await scenario.World.DelayAsync(TimeSpan.FromMilliseconds(200));

            scenario.Store.Kill(losesPower: true);
            await Task.WhenAny(put);
            Array.ForEach(hanging, disk => disk.Faults.Release());
            Array.ForEach(disks[^tolerance..], disk => disk.Remove());
            await scenario.Store.StartAsync();

            (ObjectError error, Content? read) = await scenario.GetAsync(Key);
            Assert.Equal(ObjectError.None, error);
            Assert.Contains(read, contents);
            Assert.Equal(read, await scenario.ListedAsync(Key));
        });

    private static void Run(int data, int parity, Func<StoreScenario, SimRandom, Task> steps)
    {
        for (ulong seed = 0; seed < Seeds; seed++)
        {
            SimRandom random = SimRandom.Named(seed, "losses");
            StoreScenario.Run(StoreShape.Of(data + parity, parity: parity), scenario => steps(scenario, random), seed);
        }
    }
}
