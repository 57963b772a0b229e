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
    public void Vote_is_found_however_many_added_drives_miss_the_layout_that_adds_them(int before, int after)
    {
        for (int writable = before; writable <= after; writable++)
        {
            World world = new(6);
            world.Run(async () =>
            {
                SimDisk[] disks = [.. Enumerable.Range(0, after).Select(i => new SimDisk(world, "disk " + i))];
                (DriveAcceptorStore store, AcceptorState first, AcceptorState grown) = await AddAsync(world, disks, before);
                Array.ForEach(disks[writable..], disk => disk.Faults.WriteErrorChance = 1);
                Assert.Equal(first, await store.LoadAsync(CancellationToken.None));
                bool isSaved = await TrySaveAsync(store, grown, disks);
                Assert.Equal(2 * writable > after, isSaved);
                if (isSaved)
                {
                    disks[0] = new SimDisk(world, "replacement");
                }

                store = await OpenAsync(world, disks);
                Assert.Equal(isSaved ? grown : first, await store.LoadAsync(CancellationToken.None));
            });
        }
    }

    // Otherwise the node could vote on without those drives, and forget these votes when it later finds only them.
    [Theory]
    [InlineData(1, 4, 1)]
    [InlineData(3, 8, 2)]
    public void Added_drives_do_not_vote_alone_until_most_previous_drives_have_their_layout(int before, int after, int failing)
    {
        World world = new(7);
        world.Run(async () =>
        {
            SimDisk[] disks = [.. Enumerable.Range(0, after).Select(i => new SimDisk(world, "disk " + i))];
            (DriveAcceptorStore store, _, AcceptorState grown) = await AddAsync(world, disks, before);
            await store.LoadAsync(CancellationToken.None);
            Array.ForEach(disks[..failing], disk => disk.Faults.WriteErrorChance = 1);
            Assert.False(await TrySaveAsync(store, grown, disks));

            store = await OpenAsync(world, disks);
            Array.ForEach(disks[..failing], disk => disk.Remove());
            await Assert.ThrowsAnyAsync<IOException>(async () => await store.LoadAsync(CancellationToken.None));
        });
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

    /// <summary>Votes for a layout of the first drives, and starts again with all drives.</summary>
    private static async Task<(DriveAcceptorStore Store, AcceptorState First, AcceptorState Grown)> AddAsync(
        World world, SimDisk[] disks, int before)
    {
        SimDriveSet set = await OpenSetAsync(world, disks[..before]);
        AcceptorState first = StateOf(version: 1);
        Assert.True(await TrySaveAsync(new DriveAcceptorStore(set.Bays), first, disks));
        set = await OpenSetAsync(world, disks);
        return (new DriveAcceptorStore(set.Bays), first, StateOf(version: 2));

        AcceptorState StateOf(int version)
        {
            StoreLayout layout = LayoutPlanner.PlanFirst([.. set.Bays.Select(bay => new LayoutDrive(bay.Id, "node"))]);
            Ballot ballot = Ballot.At(DateTimeOffset.UnixEpoch + TimeSpan.FromDays(20_000 + version));
            return new(ballot, ballot, new AgreedDocument(default, version, LayoutCodec.Encode(layout)));
        }
    }

    /// <summary>Saves a state, and then cuts the power and ends all faults.</summary>
    private static async Task<bool> TrySaveAsync(DriveAcceptorStore store, AcceptorState state, SimDisk[] disks)
    {
        Exception? failure = await Record.ExceptionAsync(async () => await store.SaveAsync(state, CancellationToken.None));
        Assert.True(failure is null or IOException, failure?.ToString());
        Array.ForEach(disks, disk => disk.Faults.Clear());
        Array.ForEach(disks, disk => disk.LosePower());
        return failure is null;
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
