using System.Globalization;
using Cairn.Drives.Inspection;
using Cairn.Drives.Marks;
using Cairn.Objects.Formation;
using Cairn.Primitives.Remedies;

namespace Cairn.Server.Inspection;

/// <summary>The outcome of <c>cairn drive</c> for people.</summary>
internal static class ReviewText
{
    public static void Write(IReadOnlyList<ReviewedDrive> drives, DriveReview review, TextWriter output)
    {
        int unseen = review.Unseen;
        foreach (ReviewedDrive drive in drives)
        {
            output.WriteLine($"{drive.Path}  {Describe(drive, review.HasOtherNodes)}");
            foreach (string example in ListLostRanges(drive).Concat(drive.Losses?.Examples ?? []))
            {
                output.WriteLine($"    {example}");
            }
        }

        if (drives.Any(drive => ListLostRanges(drive).Any()))
        {
            output.WriteLine(InspectionText.LostRangeAdvice);
        }

        if (unseen > 0)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{unseen} more drives of this node were not compared. Specify all of the node's drives."));
        }

        if (drives.Any(drive => drive is { HasLog: false, IsDoubted: false, Problem: null }))
        {
            output.WriteLine("If a missing log still exists, mount its device. Otherwise start the node once to record the loss.");
        }

        if (drives.Any(drive => drive is { Finding: DriveTrust.Outdated, IsAccepted: false }))
        {
            output.WriteLine("An outdated drive may hold objects that were deleted since. If you have the current drive, put it back. "
                + "Otherwise start the node: it rebuilds the drive if it can, or else 'cairn admin verdict' says what to do.");
        }

        // Only the running store can distinguish a clone from the last current drive among restored ones.
        if (drives.Any(drive => drive is { Finding: DriveTrust.Refused, IsAccepted: false }))
        {
            output.WriteLine("If a refused drive is a clone, put the original back, because its writes could replace real ones. "
                + "Accept it only if the node's log or 'cairn admin verdict' advises that.");
        }
        else if (drives.Any(drive => drive is { IsDoubted: true, IsAccepted: false, Problem: null }))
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

    private static IEnumerable<string> ListLostRanges(ReviewedDrive drive) =>
        from defect in drive.Report?.Defects ?? [] where defect.Kind == DriveDefectKind.LostRange select defect.What;

    private static string Describe(ReviewedDrive drive, bool hasOtherNodes)
    {
        if (drive.Problem is { } problem)
        {
            return $"NOT CHECKED: {problem}";
        }

        string standing = drive switch
        {
            { IsAccepted: true } => "accepted",
            { Finding: DriveTrust.Refused } => "refused",
            { Finding: DriveTrust.Outdated } => "outdated",
            { IsDoubted: true } or { HasLog: false } => "in doubt",
            { IsMerging: true } => "accepted",
            _ when ListLostRanges(drive).Any() => "damaged",
            _ => "good",
        };
        List<string> findings = [];
        if (drive.Finding is { } finding)
        {
            findings.Add(InspectionText.Describe(isRefused: finding == DriveTrust.Refused));
        }
        else if (drive.HasUnknownLosses)
        {
            findings.Add(hasOtherNodes
                ? "what it lacks is unknown, because the drives of other nodes were not compared"
                : "what it lacks is unknown, because no other drive can show that");
        }
        else if (drive is { IsMerging: true, IsDoubted: false })
        {
            findings.Add("it may lack writes until its node has merged it with the other drives");
        }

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

        string none = hasOtherNodes ? "no loss was found, but the drives of other nodes were not compared" : "nothing is lost";
        return $"{standing}; {(findings.Count == 0 ? none : string.Join("; ", findings))}";
    }
}
