using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Xunit;
using static Cairn.UnitTests.Objects.Layout.PlannedLayouts;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>Which erasure code a store gets when it grows, or when an administrator names one.</summary>
public sealed class CodeChoiceTests
{
    private static readonly StoreLayout FourNodes = LayoutPlanner.PlanFirst(NewDrives("a", 4, 1));
    private static readonly LayoutChange Doubling = new() { Added = NewDrives("b", 4, 1) };

    [Theory]
    [InlineData(1, 1, 3, 1, "2+2", "3+1", null)]
    [InlineData(1, 4, 3, 4, "2+2", "3+1", null)]
    [InlineData(4, 1, 1, 1, "2+2", "3+1", null)]
    [InlineData(4, 1, 4, 1, "4+4", "6+2", null)]
    [InlineData(3, 2, 1, 2, "3+3", "5+1", "2+2, has fewer shards")]
    [InlineData(1, 4, 2, 1, "2+2", "3+1", "3+3, would survive fewer failures")]
    public void Automatic_code_follows_growth_unless_that_is_narrower_or_less_safe(
        int nodes, int drives, int addedNodes, int addedDrives, string standard, string reduced, string? note)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", nodes, drives));
        LayoutPlan plan = Plan(layout, new LayoutChange { Added = NewDrives("b", addedNodes, addedDrives) });
        Assert.Equal((standard, reduced), (plan.Layout.Standard.ToString(), plan.Layout.ReducedRedundancy.ToString()));
        Assert.True(AutomaticCode.IsAutomatic(plan.Layout));
        AssertNote(plan, note);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public void Drive_can_be_drained_after_its_replacement_was_added(int count)
    {
        LayoutDrive[] drives = NewDrives("a", 1, count + 1);
        StoreLayout layout = LayoutPlanner.PlanFirst(drives[..count]);
        LayoutChange addition = new() { Added = drives[count..] };
        LayoutPlan added = Plan(layout, addition);
        AssertNote(added, "may be a replacement");
        StoreLayout drained = Plan(Finish(added.Layout), new LayoutChange { Drained = [drives[0].Id] }).Layout;
        Assert.Equal(layout.Standard, drained.Standard);
        Assert.True(Plan(layout, addition, "auto").ChangesCode);
    }

    [Fact]
    public void Code_stays_while_drives_are_drained_or_offline()
    {
        Assert.False(Plan(FourNodes, Doubling with { Drained = [FourNodes.Drives[0].Id] }).ChangesCode);
        Assert.False(new CodePlanner(FourNodes, Doubling) { HasFailedDrive = true }.Plan(null, false).ChangesCode);
    }

    [Fact]
    public void Kept_code_stays_until_it_is_made_automatic_again()
    {
        StoreLayout kept = Finish(new CodePlanner(FourNodes, Doubling).Plan(code: null, keepsCode: true).Layout);
        kept = LayoutCodec.Decode(LayoutCodec.Encode(kept));
        LayoutPlan grown = Plan(kept, new LayoutChange { Added = NewDrives("c", 2, 1) });
        Assert.False(grown.ChangesCode);
        AssertNote(grown, "an administrator has chosen it");

        StoreLayout caughtUp = Plan(kept, new LayoutChange(), "auto").Layout;
        Assert.Equal(new CodeChoice(8, 4, 2), CodeChoice.Of(caughtUp));
        Assert.True(AutomaticCode.IsAutomatic(caughtUp));
    }

    [Fact]
    public void Parity_from_the_settings_counts_as_chosen()
    {
        Assert.False(Plan(LayoutPlanner.PlanFirst(FourNodes.Drives, standardParity: 1), Doubling).ChangesCode);
        Assert.False(new CodePlanner(FourNodes, Doubling) { ParitySettings = (2, null) }.Plan(null, false).ChangesCode);
        LayoutPlan plan = new CodePlanner(FourNodes, Doubling) { ParitySettings = (null, 1) }.Plan(null, false);
        Assert.Equal(new CodeChoice(8, 4, 1), CodeChoice.Of(plan.Layout));
    }

    [Fact]
    public void Reduced_redundancy_keeps_surviving_the_loss_of_a_node()
    {
        StoreLayout three = LayoutPlanner.PlanFirst(NewDrives("a", 3, 1));
        LayoutChange second = new()
        {
            Added = [.. NewDrives("b", 3, 1).Zip(three.Drives, (added, old) => added with { Node = old.Node })],
        };
        Assert.Equal(new CodeChoice(6, 3, 2), CodeChoice.Of(Plan(three, second).Layout));
        Assert.Equal(new CodeChoice(16, 8, 4), new CodeChoice(6, 3, 2).ChangeTo(16, 8));

        StoreLayout four = LayoutPlanner.PlanFirst(NewDrives("a", 4, 4));
        Assert.Equal(new CodeChoice(16, 4, 4), CodeChoice.Of(Plan(four, new LayoutChange(), "12+4").Layout));
        CodePlanner planner = new(four, new LayoutChange()) { ParitySettings = (null, 1) };
        Assert.Contains("raise it to EC:4", Refusal(() => planner.Plan("12+4", false)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("2+2", false)]
    public void Fixing_the_code_beside_an_older_node_must_be_repeated(string? code, bool keepsCode)
    {
        CodePlanner planner = new(FourNodes, Doubling) { NodeObstacle = "a1 runs an older version." };
        AssertNote(planner.Plan(code, keepsCode), "--keep-code' again");
    }

    [Fact]
    public void Draining_and_replacing_never_change_the_code()
    {
        StoreLayout outgrown = Finish(ChangePlanner.Plan(FourNodes, Doubling).Layout);
        LayoutChange drain = new() { Drained = [outgrown.Drives[0].Id] };
        Assert.False(Plan(outgrown, drain).ChangesCode);
        Assert.False(Plan(outgrown, drain with { Added = NewDrives("c", 1, 1) }).ChangesCode);
    }

    [Fact]
    public void Older_node_prevents_a_named_code_and_postpones_an_automatic_one()
    {
        CodePlanner planner = new(FourNodes, Doubling) { NodeObstacle = "a1 runs an older version." };
        Assert.Contains("a1 runs", Refusal(() => planner.Plan("4+4", false)), StringComparison.Ordinal);
        Assert.Contains("a1 runs", Refusal(() => planner.Plan("auto", false)), StringComparison.Ordinal);
        LayoutPlan plan = planner.Plan(null, false);
        Assert.Equal((4, 8, 0), (plan.Layout.Width, plan.Layout.Drives.Count, plan.Layout.LeastVersion));
        AssertNote(plan, "a1 runs an older version");
    }

    [Theory]
    [InlineData("EC:4", "12+4", "small writes")]
    [InlineData("ec:1", "3+1", null)]
    [InlineData("6+2", "6+2", "small writes")]
    [InlineData("2+2", "2+2", null)]
    public void Named_code_is_fixed(string code, string expected, string? note)
    {
        LayoutPlan plan = Plan(LayoutPlanner.PlanFirst(NewDrives("a", 4, 4)), new LayoutChange(), code);
        Assert.Equal(expected, plan.Layout.Standard.ToString());
        Assert.False(AutomaticCode.IsAutomatic(plan.Layout));
        AssertNote(plan, note);
    }

    [Theory]
    [InlineData("14+2", "one node would lose data")]
    [InlineData("4+0", "one drive would lose data")]
    [InlineData("EC:9", "at most 8 parity shards")]
    [InlineData("0+0", "cannot be reduced")]
    [InlineData("255+255", "at most 16")]
    [InlineData("4+-4", "not valid")]
    [InlineData("", "not valid")]
    public void Unfit_code_is_refused(string code, string reason)
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(NewDrives("a", 4, 4));
        Assert.Contains(reason, Refusal(() => Plan(layout, new LayoutChange(), code)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 1, 3, 1, "2+2", FailureUnit.Nothing)]
    [InlineData(1, 4, 3, 4, "12+4", FailureUnit.Drive)]
    [InlineData(4, 1, 4, 1, "4+4", FailureUnit.Node)]
    public void What_may_fail_during_the_change_depends_on_both_codes(
        int nodes, int drives, int addedNodes, int addedDrives, string code, FailureUnit expected)
    {
        LayoutChange change = new() { Added = NewDrives("b", addedNodes, addedDrives) };
        LayoutPlan plan = Plan(LayoutPlanner.PlanFirst(NewDrives("a", nodes, drives)), change, code);
        Assert.Equal(expected, MoveTolerance.Compute(plan.Layout));
    }

    private static LayoutPlan Plan(StoreLayout layout, LayoutChange change, string? code = null) =>
        new CodePlanner(layout, change).Plan(code, keepsCode: false);

    private static string Refusal(Func<LayoutPlan> plan) => Assert.Throws<ArgumentException>(plan).Message;

    private static void AssertNote(LayoutPlan plan, string? note)
    {
        IEnumerable<string> notes = plan.Notes;
        if (plan.ChangesCode && plan.Layout.Width > plan.Layout.CodeChange!.OldStandard.Total)
        {
            Assert.Contains($"fewer than {plan.Layout.Width} drives", plan.Notes[0], StringComparison.Ordinal);
            Assert.Contains("--keep-code", plan.Notes[0], StringComparison.Ordinal);
            notes = notes.Skip(1);
        }

        if (note is null)
        {
            Assert.Empty(notes);
        }
        else
        {
            Assert.Contains(note, Assert.Single(notes), StringComparison.Ordinal);
        }
    }
}
