using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>Formats the measurement of the network for people.</summary>
internal static class NetworkText
{
    /// <summary>More outliers would push the summary off the screen. The table marks all slow links.</summary>
    private const int MaxFurtherOutliers = 10;

    public static string Describe(NetworkProgress progress) => progress.Finished < progress.Total
        ? $"Measuring the links: {progress.Finished} of {progress.Total} are done."
        : "Checking the results.";

    public static void Write(NetworkReport report, TextWriter output)
    {
        if (report.Links.Count > 0)
        {
            WriteLinks(report.Links, output);
            output.WriteLine();
        }

        output.WriteLine(SafeText.Of(report.Summary));
        foreach (NetworkOutlier outlier in report.Outliers.Skip(1).Take(MaxFurtherOutliers))
        {
            output.WriteLine(SafeText.Of(outlier.Message));
        }

        if (report.Outliers.Count > MaxFurtherOutliers + 1)
        {
            output.WriteLine($"Use --json to see all {report.Outliers.Count} outliers.");
        }

        foreach ((string node, string problem) in report.Unmeasured)
        {
            output.WriteLine($"The node {SafeText.Of(node)} is unmeasured: {DescribeProblem(problem)}.");
        }
    }

    private static void WriteLinks(IReadOnlyList<NetworkLink> links, TextWriter output)
    {
        var table = new TextTable("FROM", "TO", "ROUND TRIP", "THROUGHPUT", "NOTE");
        foreach (NetworkLink link in links)
        {
            table.Add(
                SafeText.Of(link.From),
                SafeText.Of(link.To),
                link.RoundTripMs is { } ms ? string.Create(CultureInfo.InvariantCulture, $"{ms:F2} ms") : "-",
                link.BytesPerSecond is { } rate ? $"{ByteSize.Format(rate)}/s" : "-",
                link.Problem is { } problem ? $"unmeasured ({SafeText.Of(problem)})" : link.IsSlow ? "slow" : "");
        }

        table.Write(output);
    }

    private static string DescribeProblem(string problem) => problem switch
    {
        "unreachable" => "it is offline or does not respond",
        "older" => "its release is too old to measure links",
        "busy" => "it takes part in another measurement",
        _ => SafeText.Of(problem),
    };
}
