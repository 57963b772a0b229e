using Cairn.Objects.Formation;

namespace Cairn.Server.Inspection;

/// <summary>Writes the plan of a re-formation for a person.</summary>
internal static class ReformText
{
    public static void Write(ReformPlan plan, TextWriter output)
    {
        WriteSection(
            "Nodes:",
            [
                .. plan.Survivors.Select(node => $"{node}  survivor"),
                .. plan.Replacements.Select(node => $"{node}  replacement"),
                .. plan.Silent.Select(node => $"{node}  no response"),
            ]);
        WriteSection("What is certain:", plan.Certain);
        WriteSection("What may be lost:", plan.AtRisk);
        WriteSection(
            "These drives can never rejoin, but are not erased. If they are only unmounted, mount them instead:",
            [.. plan.Retired.Select(drive => $"{drive.Value}  drive {drive.Key}")]);

        void WriteSection(string title, IReadOnlyList<string> lines)
        {
            if (lines.Count > 0)
            {
                output.WriteLine(string.Join($"{output.NewLine}  ", lines.Prepend(title)));
                output.WriteLine();
            }
        }
    }
}
