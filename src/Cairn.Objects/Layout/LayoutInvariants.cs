using Cairn.Primitives;

namespace Cairn.Objects.Layout;

/// <summary>The rules that a layout must satisfy in relation to the one that it replaces.</summary>
/// <remarks>
/// Purpose: an agreed layout cannot be withdrawn, so a bug in a step must stop the change before it is proposed.
/// Only the difference between the layouts is checked. A layout that an older release stored thus blocks no change.
/// One change may combine several steps, but it must not rely on a floor that it raises itself.
/// A single node renames itself before it serves, without an agreement, and that step is not checked.
/// Failure: a broken rule throws UnreachableException.
/// See: docs/design/elastic-layout.md, docs/design/code-change.md.
/// </remarks>
internal static class LayoutInvariants
{
    public static void CheckSuccessor(StoreLayout present, StoreLayout next)
    {
        Check.Invariant(next.Epoch > present.Epoch, "The epoch rises.");
        Check.Invariant(next.Progress.Floor >= present.Progress.Floor, "The floor never falls.");
        Check.Invariant(next.CallEpoch >= present.CallEpoch, "The epoch of calls never falls.");
        Check.Invariant(next.LeastVersion >= present.LeastVersion, "The required version never falls.");
        Check.Invariant(next.Width >= present.Width, "Partitions never lose positions.");
        Check.Invariant(
            next.Voters.SequenceEqual(present.Voters) || next.FormerVoters.SequenceEqual(present.Voters),
            "The present voters agree to a change of the voters.");
        CheckDrives(present, next);
        CheckCode(present, next);
        for (int partition = 0; partition < StoreLayout.PartitionCount; partition++)
        {
            CheckPositions(present, next, partition);
        }
    }

    private static void CheckDrives(StoreLayout present, StoreLayout next)
    {
        Check.Invariant(
            next.Drives.Count >= present.Drives.Count && present.Former.All(next.Former.Contains),
            "No drive is forgotten.");
        for (int number = 0; number < present.Drives.Count; number++)
        {
            LayoutDrive before = present.Drives[number];
            LayoutDrive after = next.Drives[number];
            if (after.Id != before.Id)
            {
                Check.Invariant(
                    next.Former.Any(former => former.Id == before.Id && former.Index == number),
                    "A replacement is recorded.");
            }
            else if (before.Duty == LayoutDuty.Left)
            {
                Check.Invariant(after.Duty == LayoutDuty.Left, "A drive that has left never returns.");
            }
            else if (after.Duty == LayoutDuty.Left)
            {
                Check.Invariant(!next.Table.Span.Contains((ushort)number), "A drive leaves only without positions.");
            }
        }
    }

    private static void CheckCode(StoreLayout present, StoreLayout next)
    {
        if (next.Standard != present.Standard || next.ReducedRedundancy != present.ReducedRedundancy)
        {
            CodeChange announced =
                new(present.Standard, present.ReducedRedundancy, CodeChangeStage.Announced, next.Epoch);
            Check.Invariant(!present.IsChanging && next.CodeChange == announced, "A new code is announced at rest.");
        }
        else if (present.CodeChange is { } change && next.CodeChange?.Stage != change.Stage)
        {
            CodeChangeStage? following = change.Stage == CodeChangeStage.Joint ? null : change.Stage + 1;
            Check.Invariant(next.CodeChange?.Stage == following, "The stages keep their order.");
            Check.Invariant(change.Since <= present.Progress.Floor, "A stage ends only after the floor reaches it.");
        }
    }

    private static void CheckPositions(StoreLayout present, StoreLayout next, int partition)
    {
        for (int position = 0; position < present.Width; position++)
        {
            JointPosition? joint = present.JointAt(partition, position);
            int holder = next.DrivesOf(partition)[position];
            if (holder != present.DrivesOf(partition)[position])
            {
                Check.Invariant(joint?.Arriving == holder, "A position moves only to the drive that shares it.");
                Check.Invariant(
                    joint.Value.Since <= present.Progress.Floor, "A move ends only after the floor reaches it.");
            }
            else if (joint is not null)
            {
                Check.Invariant(next.JointAt(partition, position) == joint, "A move is never abandoned.");
            }
        }
    }
}
