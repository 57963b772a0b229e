using Cairn.Client.Admin;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;

namespace Cairn.Admin.Status;

/// <summary>Finds what an operator should know before a layout change begins.</summary>
internal static class PlanWarnings
{
    /// <summary>Shares are rounded, so a capacity that falls by less than this counts as unchanged.</summary>
    private const int MinCapacityLossPercent = 2;

    public static IEnumerable<string> Find(
        LayoutPlan plan, LayoutPlanReport report, StoreSafety safety, DriveConditions drives)
    {
        LayoutDrive[] failed = [.. plan.Present.Drives.Where(drive => drives.Unavailable.Contains(drive.Id))];
        if (failed.Length > 0)
        {
            yield return $"Drives of {ListNodes(failed)} are unavailable, and this plan counts them as failed.";
        }

        if (safety.Reads is null || safety.Writes is null)
        {
            yield return $"{(safety.Reads is null ? "Reads" : "Writes")} may fail already. See 'cairn admin verdict'.";
        }

        LayoutDrive[] added = [.. plan.Layout.Drives.Skip(plan.Present.Drives.Count)];
        foreach (LayoutDrive[] sharing in drives.FindSharedDisks(plan.Layout))
        {
            int staying = sharing.Count(drive => drive.Duty == LayoutDuty.Active);
            string[] names =
                [.. sharing.Intersect(added).Select(one => $"{drives.Space.FindPath(one.Id)} on {one.Node}")];
            if (names.Length > 0 && staying > 1)
            {
                yield return $"{staying} drives would share one disk and count as one, including the new "
                    + $"{string.Join(", ", names)}. Give each drive its own disk.";
            }
        }

        LayoutDrive[] unknown =
        [
            .. plan.Layout.Drives.Where(drive => drive.Duty == LayoutDuty.Active
                && !drives.Unavailable.Contains(drive.Id) && drives.Space.FindPath(drive.Id) is null),
        ];
        if (unknown.Length > 0)
        {
            yield return $"The disks of {ListNodes(unknown)} are unknown. This plan assumes one disk for each drive.";
        }

        if (report is { Before.UsableBytes: > 0 and long before, After.UsableBytes: long after }
            && (int)Math.Round(100.0 * (before - after) / before) is >= MinCapacityLossPercent and int percent)
        {
            yield return $"The usable capacity falls by {percent}%."
                + (added.Length > 0 ? " If the new drives are smaller, give the others a higher --weight." : "");
        }

        if (plan.UnusedReplacement is { } advice)
        {
            yield return advice;
        }
    }

    private static string ListNodes(LayoutDrive[] drives) =>
        string.Join(", ", drives.Select(drive => drive.Node).Distinct());
}
