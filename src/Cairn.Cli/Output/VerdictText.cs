using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Whether all is well, for people.</summary>
internal static class VerdictText
{
    public static void Write(VerdictReport verdict, TextWriter output)
    {
        output.WriteLine(verdict.Code switch
        {
            "well" => "All is well.",
            "serviceFailing" => "Objects can be read and written, but tables, replication or events fail.",
            "writesAtRisk" => $"If one more drive fails, writes to {Count(verdict.PartitionsAtRisk, verdict)} stop.",
            "writesFail" => $"Writes to {Count(verdict.PartitionsWithoutWrites, verdict)} are refused. All reads go on.",
            "siteQuorumLost" => "Writes are refused, because too few of the other sites are connected.",
            "readsFail" => $"Nothing can be read of {Count(verdict.PartitionsWithoutReads, verdict)}: too few drives answer.",
            "dataLost" => "Something cannot be rebuilt.",
            _ => $"Not well: {verdict.Code}.",
        });
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{verdict.SpareShards} of {verdict.ParityShards} spare shards are there for the weakest data."));
        if (verdict.DrivesOnOneDevice is { } shared)
        {
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{shared} drives share one disk, and fail together."));
        }

        if (verdict.Missing.Count > 0)
        {
            output.WriteLine($"Without what {string.Join(", ", verdict.Missing)} would say.");
        }

        foreach (Advice advice in verdict.Advice)
        {
            string deadline = advice.Deadline is { } end ? string.Create(CultureInfo.InvariantCulture, $" (by {end:yyyy-MM-dd})") : "";
            output.WriteLine($"{advice.Urgency}: {SafeText.Of(advice.Subject)}: {SafeText.Of(advice.Message)}{deadline}");
        }
    }

    private static string Count(int partitions, VerdictReport verdict) =>
        string.Create(CultureInfo.InvariantCulture, $"{partitions} of {verdict.Partitions} partitions");
}
