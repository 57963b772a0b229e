using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class NoteBundlesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Drive_has_what_was_added_and_not_cleared_also_after_crashes(ulong seed) => Run(seed, async (world, drive) =>
    {
        SortedSet<int> expected = [];
        for (int step = 0; step < 300; step++)
        {
            int[] added = Draw(), cleared = [.. Draw().Except(added)];

            // The two calls share a batch now and then.
            await Task.WhenAll(AddAsync(drive, added), ClearAsync(drive, cleared));
            expected.UnionWith(added);
            expected.ExceptWith(cleared);
            await (world.Random.Chance(0.1) ? drive.CrashAsync() : Task.CompletedTask);
            Assert.Equal(expected.Select(NoteOf), await ListAsync(drive, 7));
        }

        await ClearAsync(drive, expected);
        Assert.Empty(RowsOf(drive, 'm'));

        int[] Draw() => [.. Enumerable.Range(0, world.Random.Next(8)).Select(_ => 1 + world.Random.Next(60))];
    });

    [Fact]
    public void Notes_of_a_batch_share_a_row_until_the_drive_is_closed() => Run(1, async (_, drive) =>
    {
        await AddAsync(drive, [3, 1, 2]);
        Assert.Equal((1, 0), (RowsOf(drive, 'm').Count, RowsOf(drive, 'n').Count));
        await drive.ReopenAsync();
        Assert.Equal((0, 3), (RowsOf(drive, 'm').Count, RowsOf(drive, 'n').Count));
    });

    [Fact]
    public void Notes_beyond_the_limit_get_rows_of_their_own_and_are_listed_in_order() => Run(1, async (_, drive) =>
    {
        int[] all = [.. Enumerable.Range(1, NoteBundles.MostNotes + 2000)];
        foreach (int[] part in all.OrderBy(number => number % 3).Chunk(1000))
        {
            await AddAsync(drive, part);
        }

        Assert.Equal(2000, RowsOf(drive, 'n').Count);
        await drive.CrashAsync();
        Assert.Equal(all.Select(NoteOf), await ListAsync(drive, 1000));
        await ClearAsync(drive, all);
        Assert.Empty(await ListAsync(drive, 1000));
        Assert.Equal((0, 0), (RowsOf(drive, 'm').Count, RowsOf(drive, 'n').Count));
    });

    [Fact]
    public void Damaged_bundle_is_passed_over_and_left_alone() => Run(1, async (_, drive) =>
    {
        await AddAsync(drive, [1]);
        await AddAsync(drive, [2]);
        IndexRow last = RowsOf(drive, 'm')[^1];
        drive.Disk.Tables.Replace(IndexFamily.System, last, last with { Value = last.Value[1..] });
        await drive.CrashAsync();
        await AddAsync(drive, [3]);
        Assert.Equal([NoteOf(1), NoteOf(3)], await ListAsync(drive, 10));
        Assert.Equal(3, RowsOf(drive, 'm').Count);
    });

    [Fact]
    public void Drive_with_a_damaged_block_among_its_bundles_opens_and_keeps_new_notes() => Run(1, async (_, drive) =>
    {
        await AddAsync(drive, [1]);
        IndexRow only = Assert.Single(RowsOf(drive, 'm'));
        drive.Disk.Tables.Replace(IndexFamily.System, only, only with { IsRotten = true });
        await drive.CrashAsync();
        await AddAsync(drive, [2]);
        await drive.CrashAsync();
        Assert.Equal([NoteOf(2)], await ListAsync(drive, 10));
    });

    private static void Run(ulong seed, Func<World, SimDriveFixture, Task> scenario)
    {
        World world = new(seed);
        world.Run(async () =>
        {
            await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            await scenario(world, drive);
        });
    }

    private static ChangeNote NoteOf(int number) =>
        new(DriveFixture.Key($"{number}"), VersionId.Null, new Ballot((ulong)number, 7), ChangeKind.Put);

    private static List<IndexRow> RowsOf(SimDriveFixture drive, char prefix) =>
        [.. drive.Disk.Tables.Table(IndexFamily.System).Where(row => row.Key[0] == prefix)];

    private static Task AddAsync(SimDriveFixture drive, IEnumerable<int> numbers) =>
        Expect.Ok(drive.Drive.AddNotesAsync([.. numbers.Select(NoteOf)], default));

    private static Task ClearAsync(SimDriveFixture drive, IEnumerable<int> numbers) =>
        Expect.Ok(drive.Drive.ClearNotesAsync([.. numbers.Select(number => NoteOf(number).Ballot)], default));

    private static async Task<List<ChangeNote>> ListAsync(SimDriveFixture drive, int pageSize)
    {
        List<ChangeNote> all = [];
        for (int count = pageSize; count == pageSize;)
        {
            IReadOnlyList<ChangeNote> page =
                await Expect.Ok(drive.Drive.ListNotesAsync(all.Count == 0 ? Ballot.Zero : all[^1].Ballot, pageSize, default));
            all.AddRange(page);
            count = page.Count;
        }

        return all;
    }
}
