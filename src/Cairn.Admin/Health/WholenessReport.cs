using System.Globalization;
using System.Text;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;

namespace Cairn.Admin.Health;

/// <summary>Says in plain lines whether everything is where it belongs, and how far healing is.</summary>
/// <remarks>
/// Drives are named by their ids only: whoever may ask for health need not know the machine's paths.
/// </remarks>
internal static class WholenessReport
{
    public static string Render(HealStatus status)
    {
        var report = new StringBuilder(status.IsWhole ? "whole\n" : "not whole\n");
        CultureInfo culture = CultureInfo.InvariantCulture;
        foreach (DriveHealStatus drive in status.Drives)
        {
            report.Append(culture, $"drive {drive.Drive}: {drive.State}{(drive.IsFull ? ", full" : "")}");
            if (drive.Activity != HealActivity.Idle)
            {
                report.Append(
                    culture,
                    $", {drive.Activity} {drive.Progress:P0}, {drive.Objects} values with {drive.Bytes} bytes"
                    + $" in {drive.Elapsed.TotalSeconds:F0} s");
                if (drive.WaitsFor is { } reason)
                {
                    report.Append(culture, $", waiting {drive.Remaining?.TotalSeconds ?? 0:F0} s for {reason}");
                }
                else if (drive.Remaining is { } remaining)
                {
                    report.Append(culture, $", about {remaining.TotalSeconds:F0} s left");
                }
            }
            else if (drive is { State: "online", IsComplete: false })
            {
                report.Append(drive.Aside is AsideReason.None or AsideReason.OnTrial
                    ? ", missed writes that will be healed shortly"
                    : ", missed writes that will be healed when its quarantine ends");
            }

            if (drive.Failed > 0)
            {
                report.Append(culture, $", {drive.Failed} stored items could not be healed yet");
            }

            report.Append('\n');
        }

        if (status.QueuedRepairs > 0)
        {
            report.Append(culture, $"{status.QueuedRepairs} damaged shards are waiting for repair\n");
        }

        if (status.HasInterruptedWrites)
        {
            report.Append("the writes that were in progress when a drive stopped have not been settled yet\n");
        }

        return report.ToString();
    }
}
