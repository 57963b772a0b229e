using Cairn.Admin.Status;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.UnitTests.Objects.Safety;
using Xunit;
using static Cairn.UnitTests.Objects.Layout.PlannedLayouts;

namespace Cairn.UnitTests.Api.Admin;

/// <summary>Restarts, plans and the verdict all follow from the views of the nodes.</summary>
public sealed class PresentStateTests
{
    private static readonly StoreLayout Four = SafetyLayouts.Create(4, 2, "n1/a", "n2/b", "n3/c", "n4/d");
    private static readonly DriveView Working = new(Responds: true, Votes: true, IsFull: false) { IsComplete = true };

    [Fact]
    public void Restart_waits_for_every_fault_that_can_pass()
    {
        Assert.True(Judge(View(Four)) is { WaitsFor: [], Warnings: [] });
        AssertOne("offline", Judge(View(Four, new DriveView())).WaitsFor);
        AssertOne("catching up", Judge(View(Four, Working with { IsComplete = false })).WaitsFor);
        AssertOne("full", Judge(View(Four, Working with { IsFull = true })).WaitsFor);
        AssertOne("n1 does not complete", Judge(View(Four) with { Stalled = [$"{Four.Drives[0].Id}"] }).WaitsFor);
        AssertOne("n2 is not in service", Judge(View(Four), new MissingNode("n2", IsOlder: false)).WaitsFor);

        StoreLayout changing = Four.From(new(1, 0), CodeChangeStage.Joint);
        AssertOne("layout change", RestartVerdict.Compute(Compute(changing, View(changing))).WaitsFor);
    }

    [Fact]
    public void Permanent_weakness_does_not_prevent_an_upgrade()
    {
        Assert.True(Judge(View(Four) with { HasDamage = true }) is { WaitsFor: [], Warnings: [_] });

        StoreLayout two = SafetyLayouts.Create(2, 1, "n1", "n2");
        Assert.True(RestartVerdict.Compute(Compute(two, View(two))) is { WaitsFor: [], Warnings: [_] });
    }

    [Fact]
    public void Plan_counts_a_dead_zone()
    {
        Assert.True(Plan(Four, View(Four)) is { MayFail: "zone", Before.Writes.Zones: 1, Warnings: [] });
        LayoutPlanReport plan = Plan(Four, View(Four, new DriveView()));
        Assert.True(plan is { MayFail: "nothing", Before.Writes.Zones: 0, After.Writes.Zones: 0 });
        AssertOne("n1 are unavailable", plan.Warnings!);
    }

    [Fact]
    public void Plan_starts_from_the_old_code_while_the_code_changes()
    {
        StoreLayout changing = Four.From(new(1, 0), CodeChangeStage.Joint);
        LayoutPlanReport plan = Plan(changing, View(changing));
        Assert.True(plan is { Before: { Code: "1+0", Reads.Drives: 0 }, After: { Code: "2+2", Reads.Drives: 2 } });
    }

    [Fact]
    public void Plan_warns_of_new_drives_that_share_a_disk_and_lower_the_capacity()
    {
        LayoutPlanReport plan = Plan(Four, View(Four), NewDrives("x", 1, 2, zones: 1));
        Assert.Equal("/x0", plan.Drives[^1].Path);
        AssertOne("2 drives would share one disk", plan.Warnings!.Take(1));
        AssertOne("capacity falls", plan.Warnings!.Skip(1));
    }

    [Fact]
    public void Verdict_does_not_promise_reads_of_reduced_redundancy_that_fail()
    {
        StoreLayout layout = LayoutPlanner.PlanFirst(Four.Drives);
        VerdictReport verdict = Summarize(Compute(layout, View(layout, default, default)));
        AssertOne("REDUCED_REDUNDANCY objects may fail", [VerdictText.Summarize(verdict)]);
    }

    [Fact]
    public void Verdict_counts_the_voters_and_names_the_command_for_a_lost_majority()
    {
        Assert.Equal(1, Summarize(Compute(Four, View(Four))).Safety!.SpareVoters);
        StoreSafety halved = Compute(Four, View(Four, default, default), new("n1", false), new("n2", false));
        Assert.Equal("cairn cluster reform --node n3", Summarize(halved).Advice[0].Remedy?.CommandLine);
    }

    private static VerdictReport Summarize(StoreSafety safety) =>
        ClusterVerdict.Of(new VerdictFacts(safety, new([], []), []), DateTimeOffset.UnixEpoch);

    private static void AssertOne(string part, IEnumerable<string> sentences) =>
        Assert.Contains(part, Assert.Single(sentences), StringComparison.Ordinal);

    private static RestartVerdict Judge(NodeView view, params MissingNode[] missing) =>
        RestartVerdict.Compute(Compute(Four, view, missing));

    private static LayoutPlanReport Plan(StoreLayout layout, NodeView view, params LayoutDrive[] added)
    {
        LayoutPlan plan = ChangePlanner.Plan(layout, new LayoutChange { Added = added });
        PlanFacts facts = new(Compute(layout, view), Array.Empty<string>().ToLookup(path => path));
        return LayoutReports.Of(plan with { Space = Measure(plan.Layout) }, facts, _ => false);
    }

    // Each node has one disk, and that of the new node is small.
    private static StoreSpace Measure(StoreLayout layout) => new()
    {
        Drives = layout.Drives.ToDictionary(one => one.Id, one => new DriveSpace(one.Node == "x0" ? 1000 : 9000, 500)
        {
            Location = new DriveLocation($"/{one.Node}", one.Node, one.Node, [one.Node]),
        }),
    };

    private static NodeView View(StoreLayout layout, params DriveView[] first) => new(
        layout.Drives.Index()
            .ToDictionary(drive => $"{drive.Item.Id}", drive => first.Skip(drive.Index).FirstOrDefault(Working)),
        [],
        HasDamage: false,
        HasAbandonedWrites: false);

    private static StoreSafety Compute(StoreLayout layout, NodeView view, params MissingNode[] missing)
    {
        StorePlacement placement =
            new(layout, [.. layout.Drives.Select((drive, number) => new DriveHandle(number, drive.Id, null!, null!))]);
        IEnumerable<string> nodes = layout.Drives.Select(drive => drive.Node).Except(missing.Select(node => node.Node));
        return SafetyModel.Compute(placement, new([.. nodes.Select(node => (node, view))], missing), Measure(layout));
    }
}
