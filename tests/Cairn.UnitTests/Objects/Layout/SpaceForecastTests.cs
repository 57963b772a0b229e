using Cairn.Drives;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Xunit;
using static Cairn.UnitTests.Objects.Layout.PlannedLayouts;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>The space that a layout change needs, and the capacity that it leads to.</summary>
public sealed class SpaceForecastTests
{
    private const long Gigabyte = 1_000_000_000;
    private const long DriveBytes = 100 * Gigabyte;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nearly_full_store_can_change_to_a_code_with_less_overhead(bool isCounted)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 4, 4));
        StoreSpace space = Fill(layout, [], 90, isCounted);
        LayoutPlan plan = new CodePlanner(layout, new LayoutChange()) { Space = space }.Plan("12+4", false);
        Assert.Equal(720 * Gigabyte, plan.Forecast!.ObjectBytes, tolerance: (double)Gigabyte);
        Assert.Equal(800 * Gigabyte, space.ComputeUsableBytes(layout));
        Assert.Equal(1200 * Gigabyte, space.ComputeUsableBytes(plan.Layout));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void More_parity_is_refused_if_its_shards_do_not_fit(bool isCounted)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 4, 1), standardParity: 1);
        Assert.True(Plan(55).ChangesCode);
        Assert.Contains(
            "MiB are available", Assert.Throws<ArgumentException>(() => Plan(65)).Message, StringComparison.Ordinal);

        LayoutPlan Plan(int percent) =>
            new CodePlanner(layout, new LayoutChange()) { Space = Fill(layout, [], percent, isCounted) }
                .Plan("2+2", false);
    }

    [Fact]
    public void Small_objects_are_counted_with_their_additional_parity_and_records()
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 4, 4));
        StoreSpace space = Fill(layout, [], 60);
        CodePlanner planner =
            new(layout, new LayoutChange()) { Space = space with { Entries = space.ObjectBytes!.Value / 16_000 } };
        Assert.Throws<ArgumentException>(() => planner.Plan("12+4", false));
    }

    [Fact]
    public void Peak_includes_old_shards_that_move_before_they_are_re_encoded()
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 1, 4));
        LayoutChange change = new() { Added = NewDrives("b", 3, 1) };
        LayoutPlan plan = new CodePlanner(layout, change) { Space = Fill(layout, change.Added, 60) }.Plan("3+1", false);

        // Each new drive ends with 40 GB, but first receives 60 GB in the old code.
        Assert.All(plan.Forecast!.NeededBytes.Skip(4), needed => Assert.InRange(needed, 60 * Gigabyte, 65 * Gigabyte));
    }

    [Fact]
    public void Automatic_code_stays_if_the_drives_share_a_file_system_that_is_too_small()
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 1, 1));
        LayoutChange change = new() { Added = [.. NewDrives("a", 1, 4).Skip(1)] };
        StoreSpace separate = Fill(layout, change.Added, 52);
        Assert.True(new CodePlanner(layout, change) { Space = separate }.Plan(null, false).ChangesCode);

        DriveLocation location = new("/data", "8:1", "8:1", ["sda"]);
        StoreSpace shared = separate with
        {
            Drives = separate.Drives.ToDictionary(one => one.Key, one => one.Value with { Location = location }),
        };
        LayoutPlan plan = new CodePlanner(layout, change) { Space = shared }.Plan(null, false);
        Assert.False(plan.ChangesCode);
        Assert.Contains(
            "stays 1+0 instead of changing to 2+2. The file system", plan.Notes[0], StringComparison.Ordinal);
        Assert.Equal(DriveBytes, shared.ComputeUsableBytes(plan.Layout));
    }

    [Theory]
    [InlineData(30, false)]
    [InlineData(70, true)]
    public void Plan_says_if_a_large_object_might_not_fit_in_both_codes(int percent, bool isNoted)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 1, 1));
        LayoutChange change = new() { Added = NewDrives("b", 3, 1) };
        CodePlanner planner = new(layout, change) { Space = Fill(layout, change.Added, percent) };
        LayoutPlan plan = planner.Plan("2+2", false);
        Assert.Equal(isNoted, plan.Notes.Any(note => note.Contains("in both codes", StringComparison.Ordinal)));
    }

    private static StoreSpace Fill(
        StoreLayout layout, IReadOnlyList<LayoutDrive> added, int percent, bool isCounted = true)
    {
        long usedBytes = DriveBytes / 100 * percent;
        return new StoreSpace
        {
            ObjectBytes =
                isCounted ? usedBytes * layout.Drives.Count * layout.Standard.DataShards / layout.Width : null,
            Drives = layout.Drives.Concat(added).ToDictionary(
                drive => drive.Id,
                drive => new DriveSpace(DriveBytes, DriveBytes - (added.Contains(drive) ? 0 : usedBytes))),
        };
    }
}
