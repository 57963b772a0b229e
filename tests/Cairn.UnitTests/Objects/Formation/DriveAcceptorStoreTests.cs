using Cairn.Cluster.Agreement;
using Cairn.Drives.Registers;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>What a node has voted for, over drives that fail one write and come back.</summary>
public sealed class DriveAcceptorStoreTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Document_that_was_accepted_is_found_whichever_drive_missed_it(int missed)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimDisk[] disks = [.. Enumerable.Range(0, 3).Select(i => new SimDisk(world, "disk " + i))];
            Ballot ballot = Ballot.At(world.Root.Time.GetUtcNow());
            AcceptorState promised = AcceptorState.Empty with { Promised = ballot };
            AcceptorState accepted = new(ballot, ballot, new AgreedDocument(DeploymentId.New(world.Root.Entropy), 1, new byte[] { 7 }));
            DriveAcceptorStore store = await OpenAsync(world, disks);
            await store.SaveAsync(promised, CancellationToken.None);
            disks[missed].Faults.WriteErrorChance = 1;
            await store.SaveAsync(accepted, CancellationToken.None);
            disks[missed].Faults.Clear();
            Array.ForEach(disks, disk => disk.LosePower());

            DriveAcceptorStore next = await OpenAsync(world, disks);
            Assert.Equal(accepted.Accepted, (await next.LoadAsync(CancellationToken.None))?.Accepted);
        });
    }

    // Regression: with all drives replaced the node came back, with most of them it asked for the dead ones for ever.
    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, true)]
    public void Vote_is_lost_with_most_drives_and_not_with_fewer(int replaced, bool isLost)
    {
        World world = new(3);
        world.Run(async () =>
        {
            SimDisk[] disks = [.. Enumerable.Range(0, 4).Select(i => new SimDisk(world, "disk " + i))];
            AcceptorState promised = AcceptorState.Empty with { Promised = Ballot.At(world.Root.Time.GetUtcNow()) };
            await (await OpenAsync(world, disks)).SaveAsync(promised, CancellationToken.None);
            Array.ForEach(disks, disk => disk.LosePower());
            for (int i = 0; i < replaced; i++)
            {
                disks[i] = new SimDisk(world, "replacement " + i);
            }

            DriveAcceptorStore store = await OpenAsync(world, disks);
            Assert.Equal(isLost ? null : promised, await store.LoadAsync(CancellationToken.None));
        });
    }

    // Regression: only drives of the layout counted, and the layout gets the new ones by a vote. The node never came up.
    [Theory]
    [InlineData(4, 2)]
    [InlineData(2, 1)]
    public void New_drives_vote_on_the_layout_that_takes_them_in(int count, int replaced)
    {
        World world = new(5);
        world.Run(async () =>
        {
            SimDisk[] disks = [.. Enumerable.Range(0, count).Select(i => new SimDisk(world, "disk " + i))];
            SimDriveSet set = await OpenSetAsync(world, disks);
            StoreLayout layout = LayoutPlanner.PlanFirst([.. set.Bays.Select(bay => new LayoutDrive(bay.Id, "node"))], null, null);
            await new DriveAcceptorStore(set.Bays).SaveAsync(StateOf(layout), CancellationToken.None);
            Array.ForEach(disks, disk => disk.LosePower());
            for (int i = 0; i < replaced; i++)
            {
                disks[i] = new SimDisk(world, "replacement " + i);
            }

            set = await OpenSetAsync(world, disks);
            DriveAcceptorStore store = new(set.Bays);
            Assert.Equal(StateOf(layout), await store.LoadAsync(CancellationToken.None));
            StoreLayout next = LayoutFormation.TakePlaces(layout, "node", [.. set.Bays.Select(bay => bay.Id)]);
            Assert.NotEqual(layout.Epoch, next.Epoch);
            await store.SaveAsync(StateOf(next), CancellationToken.None);

            AcceptorState StateOf(StoreLayout accepted)
            {
                Ballot ballot = Ballot.At(DateTimeOffset.UnixEpoch + TimeSpan.FromDays(20_000 + accepted.Epoch));
                DeploymentId deployment = new(new Guid(1, 2, 3, new byte[8]));
                return new(ballot, ballot, new AgreedDocument(deployment, accepted.Epoch, LayoutCodec.Encode(accepted)));
            }
        });
    }

    // A crash in the middle of a save leaves the same drives behind as writes that fail.
    [Theory]
    [InlineData(1, 4)]
    [InlineData(1, 8)]
    [InlineData(2, 8)]
    public void Vote_is_found_whichever_added_drives_miss_the_layout_that_adds_them(int before, int after)
    {
        for (ulong seed = 0; seed < 10; seed++)
        {
            World world = new(seed);
            world.Run(async () =>
            {
                SimDisk[] disks = [.. Enumerable.Range(0, after).Select(i => new SimDisk(world, "disk " + i))];
                SimDriveSet set = await OpenSetAsync(world, disks[..before]);
                AcceptorState first = StateOf(set, version: 1);
                await new DriveAcceptorStore(set.Bays).SaveAsync(first, CancellationToken.None);
                Array.ForEach(disks, disk => disk.LosePower());

                set = await OpenSetAsync(world, disks);
                AcceptorState grown = StateOf(set, version: 2);
                Array.ForEach(disks[before..], disk => disk.Faults.WriteErrorChance = world.Random.Chance(0.6) ? 1 : 0);
                DriveAcceptorStore store = new(set.Bays);
                Assert.Equal(first, await store.LoadAsync(CancellationToken.None));
                Exception? failure = await Record.ExceptionAsync(
                    async () => await store.SaveAsync(grown, CancellationToken.None));
                Array.ForEach(disks, disk => disk.Faults.Clear());
                Array.ForEach(disks, disk => disk.LosePower());
                if (failure is null)
                {
                    disks[0] = new SimDisk(world, "replacement");
                }

                AcceptorState? found = await (await OpenAsync(world, disks)).LoadAsync(CancellationToken.None);
                Assert.Contains(found, (AcceptorState?[])(failure is IOException ? [first, grown] : [grown]));
            });
        }

        static AcceptorState StateOf(SimDriveSet set, int version)
        {
            StoreLayout layout = LayoutPlanner.PlanFirst([.. set.Bays.Select(bay => new LayoutDrive(bay.Id, "node"))]);
            Ballot ballot = Ballot.At(DateTimeOffset.UnixEpoch + TimeSpan.FromDays(20_000 + version));
            return new(ballot, ballot, new AgreedDocument(default, version, LayoutCodec.Encode(layout)));
        }
    }

    [Fact]
    public void Vote_is_not_lost_with_drives_that_cannot_be_read()
    {
        World world = new(4);
        world.Run(async () =>
        {
            SimDisk[] disks = [.. Enumerable.Range(0, 4).Select(i => new SimDisk(world, "disk " + i))];
            AcceptorState promised = AcceptorState.Empty with { Promised = Ballot.At(world.Root.Time.GetUtcNow()) };
            DriveAcceptorStore store = await OpenAsync(world, disks);
            await store.SaveAsync(promised, CancellationToken.None);
            Array.ForEach(disks[..3], disk => disk.Faults.ReadErrorChance = 1);
            await Assert.ThrowsAsync<MissingDrivesException>(async () => await store.LoadAsync(CancellationToken.None));
        });
    }

    [Fact]
    public void Node_has_served_when_one_of_its_drives_has_a_bucket()
    {
        World world = new(2);
        world.Run(async () =>
        {
            SimDisk[] disks = [.. Enumerable.Range(0, 3).Select(i => new SimDisk(world, "disk " + i))];
            SimDriveSet set = await OpenSetAsync(world, disks);
            DriveAcceptorStore store = new(set.Bays);
            Assert.False(await store.HasServedAsync(CancellationToken.None));
            Ballot ballot = Ballot.At(world.Root.Time.GetUtcNow());
            RegisterKey bucket = RegisterKey.Of(RegisterSpace.Buckets, default, "photos"u8);
            AcceptRequest accept = new(bucket, DriveFixture.NullEntry(ballot, "a bucket"));
            Assert.True((await Expect.Ok(set.Bays[1].AcceptAsync(accept, CancellationToken.None))).IsAccepted);
            Assert.True(await store.HasServedAsync(CancellationToken.None));
        });
    }

    private static async Task<DriveAcceptorStore> OpenAsync(World world, SimDisk[] disks) =>
        new((await OpenSetAsync(world, disks)).Bays);

    private static async Task<SimDriveSet> OpenSetAsync(World world, SimDisk[] disks)
    {
        // The name seeds the IDs of new drives, which must differ between starts.
        SimProcess process = new(world, $"node after {disks.Sum(disk => disk.WriteCount)} writes");
        return await process.RunAsync(
            () => SimDriveSet.OpenAsync(disks, process, SimDriveSet.FirstIds, doNewDrivesRecover: false));
    }
}
