using System.Diagnostics;
using Cairn.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Objects.Layout;

/// <summary>Each rule rejects a successor that breaks it. The simulation checks the valid successors.</summary>
public sealed class LayoutInvariantsTests
{
    private static readonly LayoutDrive[] Drives = PlannedLayouts.NewDrives("node", nodes: 6, drivesPerNode: 1);
    private static readonly ushort[] Table = TableOf(4);
    private static readonly StoreLayout First = new(1, Drives[..5], 4, 2, 1, Table);

    [Fact]
    public void Epoch_floor_version_and_width_cannot_fall()
    {
        StoreLayout fenced = Fence(First);
        AssertBroken("epoch rises", First, First);
        AssertBroken("floor never falls", fenced, LayoutSteps.RaiseFloor(fenced, 0));
        AssertBroken("epoch of calls", LayoutSteps.Stop(First, true), First.EndSetup().EndSetup());
        AssertBroken("required version", First.Demand(5), First.Demand(5).Demand(4));
        AssertBroken("lose positions", First, new StoreLayout(2, First.Drives, 3, 1, 1, TableOf(3)));
    }

    [Fact]
    public void Voters_cannot_change_without_the_present_ones()
    {
        StoreLayout elected = First.ElectVoters(First.Voters.Skip(1));
        LayoutInvariants.CheckSuccessor(First, elected);
        AssertBroken("present voters", First, Fence(elected));
    }

    [Fact]
    public void Drive_cannot_vanish_return_or_leave_with_its_positions()
    {
        StoreLayout replaced = First.ReplaceDrive(Drives[4].Id, Drives[5]);
        StoreLayout left = With(First, [.. Drives[..4], Drives[4] with { Duty = LayoutDuty.Left }]);
        LayoutInvariants.CheckSuccessor(First, replaced);
        LayoutInvariants.CheckSuccessor(First, left);
        AssertBroken("forgotten", First, With(First, Drives[..4]));
        AssertBroken("forgotten", replaced, With(Fence(First), replaced.Drives));
        AssertBroken("is recorded", First, With(First, replaced.Drives));
        AssertBroken("never returns", left, With(left, First.Drives));
        AssertBroken("leaves only", First, With(First, [Drives[0] with { Duty = LayoutDuty.Left }, .. Drives[1..]]));
    }

    [Fact]
    public void Move_cannot_skip_a_step_or_be_abandoned()
    {
        StoreLayout joint = LayoutSteps.Begin(First, [new PartitionMove(0, 0, 0, 4)]);
        StoreLayout moved = LayoutSteps.Finish(Fence(joint), [0]);
        LayoutInvariants.CheckSuccessor(Fence(joint), moved);
        AssertBroken("shares it", First, moved);
        AssertBroken("A move ends only", joint, moved);
        AssertBroken("abandoned", joint, joint.Next(joint.Drives, Table, LayoutProgress.None));
    }

    [Fact]
    public void Code_change_cannot_skip_a_stage_or_its_floor()
    {
        StoreLayout announced = CodeSteps.Begin(First, Drives, new CodeChoice(6, 3, 1), TableOf(6), default);
        StoreLayout fenced = Fence(announced);
        StoreLayout encoding = CodeSteps.Advance(fenced);
        LayoutInvariants.CheckSuccessor(First, announced);
        LayoutInvariants.CheckSuccessor(fenced, encoding);
        AssertBroken("is announced", First, encoding);
        AssertBroken("A stage ends only", announced, encoding);
        AssertBroken("order", fenced, fenced.Next(Drives, TableOf(6), fenced.Progress with { CodeChange = null }));
    }

    private static StoreLayout Fence(StoreLayout layout) => LayoutSteps.RaiseFloor(layout, layout.Epoch);

    private static StoreLayout With(StoreLayout layout, IReadOnlyList<LayoutDrive> drives) =>
        layout.Next(drives, Table, layout.Progress);

    private static ushort[] TableOf(int width) =>
        [.. Enumerable.Range(0, width * StoreLayout.PartitionCount).Select(index => (ushort)(index % width))];

    private static void AssertBroken(string rule, StoreLayout present, StoreLayout next)
    {
        var broken = Assert.Throws<UnreachableException>(() => LayoutInvariants.CheckSuccessor(present, next));
        Assert.Contains(rule, broken.Message, StringComparison.Ordinal);
    }
}
