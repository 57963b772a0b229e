using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>The doctor's findings for people.</summary>
internal static class DoctorText
{
    public static void Write(DoctorReport report, TextWriter output)
    {
        if (report.Verdict is { } verdict)
        {
            output.WriteLine(VerdictText.Summarize(verdict));
            output.WriteLine();
        }

        foreach (DoctorCheck check in report.Checks)
        {
            string state = check.Findings.Count == 0 ? "ok" : check.Findings.Any(found => found.Urgency == "bad") ? "bad" : "warn";
            output.WriteLine($"{state,-5} {SafeText.Of(check.Name)}");
            foreach (IGrouping<string, Advice> alike in check.Findings.GroupBy(found => found.Message))
            {
                foreach (Advice found in alike)
                {
                    string by = found.Deadline is { } end ? string.Create(CultureInfo.InvariantCulture, $" (by {end:yyyy-MM-dd})") : "";
                    output.WriteLine($"        {SafeText.Of(found.Subject)}{by}");
                }

                output.WriteLine($"          {SafeText.Of(alike.Key)}");
            }
        }

        output.WriteLine();
        foreach (MachineReport machine in report.Machines.Where(machine => machine.Memory is not null))
        {
            output.WriteLine($"{SafeText.Of(machine.Node)} may use {SafeText.Of(machine.Memory!.Summary)}");
        }

        foreach (string note in report.Notes ?? [])
        {
            output.WriteLine($"Note: {SafeText.Of(note)}");
        }

        int count = report.Checks.Sum(check => check.Findings.Count);
        output.WriteLine(count switch { 0 => "No problems found.", 1 => "1 finding.", _ => $"{count} findings." });
    }
}
