using System.Globalization;
using Cairn.Drives.Inspection;
using Cairn.Drives.Records;

namespace Cairn.Server.Inspection;

/// <summary>The findings for people.</summary>
internal static class InspectionText
{
    public const string LostRangeAdvice = "A repair of the index has lost records. Start the node: it restores them from other "
        + "drives if it can, or else 'cairn admin lost list' names them.";

    /// <summary>Describes the finding against a drive, as a clause.</summary>
    public static string Describe(bool isRefused) => isRefused
        ? "it belongs to another copy of this store"
        : "it went back in time, as after a restore from a snapshot, and lacks the writes and deletes since then";

    public static void Write(DriveInspection drive, TextWriter output)
    {
        if (drive.Report is not { } report)
        {
            output.WriteLine($"{drive.Path}  NOT INSPECTED");
            output.WriteLine($"  {drive.Problem}");
            return;
        }

        output.WriteLine($"{drive.Path}  {(report.IsWhole ? "intact" : "DAMAGED")}");
        string end = report.WasClosed ? "closed cleanly" : "not closed cleanly: the next start cleans it up";
        string standing = drive.Status switch
        {
            { HasFinding: true } found => $"; NOT USED, because {Describe(found.Stage == DriveStage.Refused)}",
            { IsVoting: false } => "; needs a rebuild, does not count toward quorums",
            { Cleanup: DriveCleanup.Merge } => "; accepted, and not merged with the other drives yet",
            _ => "",
        };
        output.WriteLine($"  drive {drive.Drive}, number {drive.Place} of {drive.Places}; {end}{standing}");
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  {report.Registers:N0} registers, {report.Entries:N0} entries, including {report.Tombstones:N0} tombstones "
            + $"and {report.PendingEntries:N0} pending"));
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  shards: {report.InlineShards:N0} inline with {report.InlineBytes:N0} bytes, "
            + $"{report.ShardFiles:N0} files with {report.ShardBytes:N0} bytes, {report.OrphanFiles:N0} orphan files"));
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  journal: {report.JournalLines:N0} pending repairs; damaged: {report.DamagedRegisters:N0} registers, "
            + $"{report.DefectCount:N0} defects"));
        foreach (DriveDefect defect in report.Defects)
        {
            output.WriteLine($"    {defect.Kind}: {defect.What}");
        }

        if (report.DefectCount > report.Defects.Count)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"    and {report.DefectCount - report.Defects.Count:N0} more"));
        }

        if (report.Defects.Any(defect => defect.Kind == DriveDefectKind.LostRange))
        {
            output.WriteLine($"  {LostRangeAdvice}");
        }
    }
}
