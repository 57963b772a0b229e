using System.Globalization;
using Cairn.Objects.Formation;
using Cairn.Primitives.Remedies;

namespace Cairn.Server.Inspection;

/// <summary>The outcome of <c>cairn drive</c> for people.</summary>
internal static class ReviewText
{
    public static void Write(IReadOnlyList<ReviewedDrive> drives, int unseen, TextWriter output)
    {
        foreach (ReviewedDrive drive in drives)
        {
            output.WriteLine($"{drive.Path}  {Describe(drive)}");
            foreach (string example in drive.Losses?.Examples ?? [])
            {
                output.WriteLine($"    {example}");
            }
        }

        if (unseen > 0)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{unseen} more drives of this node were not compared. Specify all of the node's drives."));
        }

        if (drives.Any(drive => drive is { IsDoubted: true, IsAccepted: false, Problem: null }))
        {
            string flag = unseen == 0 && drives.All(drive => drive.IsWhole) ? "--yes" : "--accept-losses";
            Remedy accept = new("drive accept", [flag, .. drives.Select(drive => drive.Path)]) { MayReviveData = true };
            output.WriteLine("This check cannot detect writes that every drive has lost. The drives in doubt were not changed. "
                + $"Accept them only if too few other drives are left to rebuild them. {accept.Describe()}");
        }

        if (drives.Any(drive => drive.IsAccepted))
        {
            output.WriteLine("Start the node. It merges the accepted drives with the others. "
                + "Deleted or overwritten objects may reappear.");
        }
    }

    private static string Describe(ReviewedDrive drive)
    {
        if (drive.Problem is { } problem)
        {
            return $"NOT CHECKED: {problem}";
        }

        string standing = drive.IsAccepted ? "accepted" : drive.IsDoubted ? "in doubt" : "good";
        List<string> findings = [];
        if (!drive.HasLog)
        {
            findings.Add("its write-ahead log is missing, and with it the latest writes");
        }

        if (drive.Report is { IsWhole: false } report)
        {
            findings.Add(string.Create(
                CultureInfo.InvariantCulture, $"{report.DefectCount + report.DamagedRegisters:N0} defects, see cairn inspect"));
        }

        if (drive.Losses is { Count: > 0 } losses)
        {
            findings.Add(string.Create(
                CultureInfo.InvariantCulture, $"{losses.Count:N0} values that other drives have are missing"));
        }

        return $"{standing}; {(findings.Count == 0 ? "nothing is lost" : string.Join("; ", findings))}";
    }
}
