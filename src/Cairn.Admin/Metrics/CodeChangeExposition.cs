using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics;

/// <summary>Writes a change of the erasure code as metrics.</summary>
internal static class CodeChangeExposition
{
    public static void Write(MetricWriter writer, LayoutStatus layout)
    {
        CodeChangeStatus? change = layout.CodeChange;
        writer.Begin(CairnMetrics.CodeChangeStage);
        foreach (string stage in CodeChangeReports.Stages)
        {
            writer.Add(stage == change?.Stage ? 1 : 0, ("stage", stage));
        }

        writer.Write(CairnMetrics.CodeChangePaused, change is { IsPaused: true } ? 1 : 0);
        writer.Write(CairnMetrics.CodeChangeStuck, change is { WaitsFor: not null } ? 1 : 0);
        if (change is null)
        {
            return;
        }

        writer.Write(CairnMetrics.CodeChangePartitionsDone, change.PartitionsDone);
        writer.Begin(CairnMetrics.CodeChangeCodes);
        writer.Add(
            1,
            ("from", $"{change.OldWidth - change.OldStandardParity}+{change.OldStandardParity}"),
            ("to", $"{layout.Width - layout.StandardParity}+{layout.StandardParity}"));
    }
}
