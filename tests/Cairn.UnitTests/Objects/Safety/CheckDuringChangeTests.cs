using Cairn.Drives;
using Cairn.Objects.Checks;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Cairn.UnitTests.Objects.Healing.ContentCheckTests;

namespace Cairn.UnitTests.Objects.Safety;

/// <remarks>Method: five drives begin with 2+2, and are given the layouts of a change to 3+2. No mover runs.</remarks>
public sealed class CheckDuringChangeTests
{
    private const int Size = 300_000;

    [Theory]
    [InlineData(CodeChangeStage.Announced)]
    [InlineData(CodeChangeStage.Encoding)]
    [InlineData(CodeChangeStage.Joint)]
    public void Values_that_added_positions_do_not_hold_yet_are_neither_reported_nor_copied(CodeChangeStage stage) =>
        Run(async fixture =>
        {
            await fixture.SetVersioningAsync(BucketVersioning.Enabled);
            await PutAsync(fixture, 1);
            await fixture.PutAsync("small");
            await fixture.DeleteAsync("small");
            await TakeAsync(fixture, Widen(fixture, stage));

            int accepts = fixture.Drives.Sum(drive => drive.CallsOf("Accept"));
            CheckReport report = await CheckAsync(fixture);
            Assert.Equal((true, 0, 2), (report.IsWhole, report.Repaired, report.Contents!.Intact));
            Assert.Equal(accepts, fixture.Drives.Sum(drive => drive.CallsOf("Accept")));
        });

    [Fact]
    public void Data_of_the_new_code_is_due_on_added_positions() => Run(async fixture =>
    {
        await TakeAsync(fixture, Widen(fixture, CodeChangeStage.Encoding));

        // Each drive in turn misses a write, so one of them is at the added position.
        foreach (FaultyDrive drive in fixture.OtherDrives)
        {
            drive.Refuse = operation => operation == "Accept" ? DriveFault.Busy : DriveFault.None;
            FaultyDrive twin = fixture.Drives.Single(other => other.Id == drive.Id);
            twin.Refuse = drive.Refuse;
            await PutAsync(fixture, 1);
            Assert.Equal(1, (await CheckAsync(fixture)).Unrepaired);
            drive.Refuse = null;
            twin.Refuse = null;
            await fixture.DeleteAsync("a");
            await fixture.SettleAsync();
        }
    });

    [Fact]
    public void Wrong_shard_of_an_extended_piece_is_found_on_every_drive()
    {
        foreach (int drive in Enumerable.Range(0, 5))
        {
            Run(async fixture =>
            {
                await fixture.SetVersioningAsync(BucketVersioning.Enabled);
                await PutAsync(fixture, 1);
                await PutAsync(fixture, 2);
                StoreLayout joint = Widen(fixture, CodeChangeStage.Joint);
                await TakeAsync(fixture, CodeSteps.MarkDone(joint, Enumerable.Range(0, StoreLayout.PartitionCount)));

                // The values are due now, so the first check computes the shards of the added position.
                CheckReport filled = await CheckAsync(fixture);
                Assert.True(filled is { IsWhole: true, Repaired: >= 2, Contents.Intact: 2 });
                fixture.ForgeNewestShards(drive);
                Assert.True(await CheckAsync(fixture) is { IsWhole: true, Repaired: 1, Contents.Intact: 2 });
            });
        }
    }

    [Fact]
    public void Version_whose_pieces_are_replaced_at_any_moment_of_a_check_is_intact()
    {
        // The check opens the object's shard on a drive to find it, to verify it, and to compare it.
        foreach (int moment in Enumerable.Range(1, 4))
        {
            Run(async fixture =>
            {
                await PutAsync(fixture, 1);
                Task? replacing = null;
                foreach (FaultyDrive drive in fixture.Drives)
                {
                    drive.Travel = () =>
                    {
                        int opened = fixture.Drives.Max(one => one.CallsOf("OpenShard"));
                        return opened >= moment ? replacing ??= PutAsync(fixture, 2) : Task.CompletedTask;
                    };
                }

                CheckReport report = await CheckAsync(fixture);
                Assert.Equal((true, 0, 1), (report.IsWhole, report.Repaired, report.Contents!.Intact));
            });
        }
    }

    private static void Run(Func<StoreFixture, Task> scenario) => StoreFixture.Run(
        async fixture =>
        {
            fixture.Logger = NullLogger.Instance;
            await fixture.ReopenAsync();
            await scenario(fixture);
        },
        drives: 5,
        seeds: 1);

    private static StoreLayout Widen(StoreFixture fixture, CodeChangeStage stage)
    {
        StoreLayout first =
            LayoutPlanner.PlanFirst([.. fixture.Drives.Select(drive => new LayoutDrive(drive.Id, "node"))]);
        ushort[] table =
        [
            .. first.Table.ToArray().Chunk(first.Width).SelectMany(row => row.Union<ushort>([0, 1, 2, 3, 4])),
        ];
        StoreLayout begun = CodeSteps.Begin(first, first.Drives, new CodeChoice(5, 2, 1), table, default);
        return begun.With(begun.Progress with { CodeChange = begun.CodeChange! with { Stage = stage } });
    }

    private static async Task TakeAsync(StoreFixture fixture, StoreLayout layout)
    {
        await fixture.SettleAsync();
        await fixture.Store.Layouts.TakeLayoutAsync(layout, []);
        await fixture.OtherStore.Layouts.TakeLayoutAsync(layout, []);
    }

    private static async Task PutAsync(StoreFixture fixture, int seed)
    {
        TestBody body = new(StoreFixture.Bytes(Size, seed));
        Assert.True((await fixture.OtherStore.PutAsync(StoreFixture.Request("a"), body, default)).IsOk);
        await fixture.SettleAsync();
    }
}
