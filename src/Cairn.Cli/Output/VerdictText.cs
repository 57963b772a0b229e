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
            "serviceFailing" => "Objects can be read and written, but tables, replication, events or backups are failing.",
            "writesAtRisk" => $"If one more drive fails, writes to {Count(verdict.PartitionsAtRisk, verdict)} will stop.",
            "writesFail" => $"Writes to {Count(verdict.PartitionsWithoutWrites, verdict)} are refused. All reads still work.",
            "siteQuorumLost" => "Writes are refused, because too few of the other sites are connected.",
            "readsFail" => $"{Count(verdict.PartitionsWithoutReads, verdict)} cannot be read: too few drives are responding.",
            "dataLost" => "Some data cannot be rebuilt.",
            _ => $"Not healthy: {verdict.Code}.",
        });
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{verdict.SpareShards} of {verdict.ParityShards} redundant shards are available for the least protected data."));
        if (verdict.DrivesOnOneDevice is { } shared)
        {
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{shared} drives share one disk and would fail together."));
        }

        if (verdict.Backup is { } backup)
        {
            string age = backup.AgeSeconds is { } seconds ? $" The latest successful run began {FormatAge(seconds)} ago." : "";
            output.WriteLine($"Backup: {SafeText.Of(backup.State)}.{age}");
        }

        if (verdict.Missing.Count > 0)
        {
            output.WriteLine($"Not included: {string.Join(", ", verdict.Missing)} (unreachable).");
        }

        foreach (Advice advice in verdict.Advice)
        {
            string deadline = advice.Deadline is { } end ? string.Create(CultureInfo.InvariantCulture, $" (by {end:yyyy-MM-dd})") : "";
            output.WriteLine($"{advice.Urgency}: {SafeText.Of(advice.Subject)}: {SafeText.Of(advice.Message)}{deadline}");
        }
    }

    private static string FormatAge(double seconds) => TimeSpan.FromSeconds(seconds) switch
    {
        { Days: > 0 } age => $"{age.Days} d {age.Hours} h",
        { Hours: > 0 } age => $"{age.Hours} h {age.Minutes} min",
        var age => $"{age.Minutes} min {age.Seconds} s",
    };

    private static string Count(int partitions, VerdictReport verdict) =>
        string.Create(CultureInfo.InvariantCulture, $"{partitions} of {verdict.Partitions} partitions");
}
