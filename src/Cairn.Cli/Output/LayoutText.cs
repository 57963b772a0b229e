using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>The layout and plans for people.</summary>
internal static class LayoutText
{
    private const string OldProtection =
        "Until the change has ended, the store survives no more than with the old code";

    public static void Write(LayoutReport report, TextWriter output)
    {
        output.WriteLine($"Layout {report.Epoch}, {report.State}");
        WriteCode(report, output);
        output.WriteLine($"Voters: {string.Join(", ", report.Voters)}");
        if (report.Waiting + report.UnderWay + report.ToDrop > 0)
        {
            output.WriteLine(
                $"{report.Waiting} partition shards are waiting to move, {report.UnderWay} are moving, "
                + $"{report.ToDrop} are waiting to be dropped from their old drives");
        }

        if (report.Moved.Shards + report.Moved.Objects > 0)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{report.Moved.Shards} partition shards moved, with {report.Moved.Objects} objects and {report.Moved.Bytes} bytes, "
                + $"in {report.Moved.Seconds:F0} s{Left(report)}"));
        }

        output.WriteLine();
        Write(report.Drives, hasFair: false, output);
        if (report.Candidates.Count > 0)
        {
            output.WriteLine();
            foreach (LayoutCandidate candidate in report.Candidates)
            {
                string zone = candidate.Zone is null ? "" : $" in zone {SafeText.Of(candidate.Zone)}";
                output.WriteLine(
                    $"{candidate.Node}{zone} with {Counts.Of(candidate.Drives.Count, "drive")} is waiting to join; "
                    + "see cairn admin layout plan");
            }
        }
    }

    public static void Write(LayoutPlanReport plan, TextWriter output)
    {
        if (plan is { Before: { } before, After: { } after })
        {
            LayoutComparisonText.Write(before, after, output);
            output.WriteLine();
        }

        output.WriteLine($"From layout {plan.Epoch}: {plan.Moves} partition shards to move");
        if (plan is { Moves: > 0, Estimate: { } estimate })
        {
            string pace = estimate.IsPaceMeasured ? "at the speed of the last move" : "if a drive copies 50 MB/s";
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"About {ByteSize.Format(estimate.Bytes)} in {estimate.Seconds:F0} s, {pace}"));
        }

        if (plan.ChangesCode)
        {
            output.WriteLine(plan.ReencodeBytes is { } bytes
                ? $"About {ByteSize.Format(bytes)} of objects to re-encode"
                : "All objects are re-encoded; their size is unknown");
            output.WriteLine(OldProtection);
        }

        if (plan.NeededBytes is > 0 and long needed)
        {
            output.WriteLine($"The drives need up to {ByteSize.Format(needed)} of additional space during the change");
        }

        if (plan.MayFail is { } unit)
        {
            output.WriteLine(unit == "nothing"
                ? "Writes can stop if a drive fails during the change"
                : $"Reads and writes continue if one {SafeText.Of(unit)} fails during the change");
        }

        foreach (string warning in (plan.Warnings ?? []).Prepend(plan.Warning).OfType<string>())
        {
            output.WriteLine($"Warning: {SafeText.Of(warning)}");
        }

        foreach (string note in plan.Notes ?? [])
        {
            output.WriteLine($"Note: {SafeText.Of(note)}");
        }

        output.WriteLine();
        Write(plan.Drives, hasFair: true, output);
        if (plan.Transfers.Count > 0)
        {
            output.WriteLine();
            var transfers = new TextTable("FROM", "TO", "SHARDS");
            foreach (LayoutTransfer transfer in plan.Transfers)
            {
                transfers.Add(transfer.From, transfer.To, Text(transfer.Shards));
            }

            transfers.Write(output);
        }
    }

    private static void WriteCode(LayoutReport report, TextWriter output)
    {
        if (report.Code is null)
        {
            return;
        }

        string choice = report.IsCodeFixed ? "fixed" : "automatic";
        string codes = SafeText.Of($"{report.Code} ({choice}), reduced redundancy {report.ReducedCode}");
        if (report.CodeChange is not { } change)
        {
            output.WriteLine($"Erasure code: {codes}");
            return;
        }

        int oldDataShards = change.OldWidth - change.OldStandardParity;
        output.WriteLine($"Erasure code: changing from {oldDataShards}+{change.OldStandardParity} to {codes}");
        string done = $"{change.PartitionsDone} of {change.Partitions} partitions are done"
            + Left(report.RemainingSeconds);
        output.WriteLine(change.Stage switch
        {
            "announced" => "Stage 1 of 3: preparing the nodes and moving shards",
            "encoding" => $"Stage 2 of 3: re-encoding; {done}",
            _ => $"Stage 3 of 3: copying records to all drives; {done}",
        });
        output.WriteLine(OldProtection);
        if (report.Reencoded is { Objects: > 0 } work)
        {
            output.WriteLine($"{work.Objects} versions and parts have been re-encoded ({ByteSize.Format(work.Bytes)})");
        }

        if (report.Reencoded is { Unreadable: > 0 and long lost })
        {
            output.WriteLine($"Warning: {lost} versions have too few shards to be read, and keep the old code");
        }

        if (change.IsPaused)
        {
            output.WriteLine("The change is paused; continue it with cairn admin layout resume");
        }

        if (change.WaitsFor is { } obstacle)
        {
            output.WriteLine($"Waiting: {SafeText.Of(obstacle)}");
        }
    }

    private static void Write(IReadOnlyList<LayoutDriveReport> drives, bool hasFair, TextWriter output)
    {
        string[] planned = hasFair ? ["FAIR SHARE", "NEEDS", "FREE", "PATH"] : ["", "", "", ""];
        var table = new TextTable(["DRIVE", "NODE", "ZONE", "WEIGHT", "STATE", "HOLDS", "WILL HOLD", .. planned]);
        foreach (LayoutDriveReport drive in drives)
        {
            table.Add(
                drive.Id,
                drive.Node,
                drive.Zone ?? "-",
                Text(drive.Weight),
                drive.Duty,
                Text(drive.Holds),
                Text(drive.WillHold),
                drive.Fair is { } fair ? Text(fair) : "",
                hasFair ? Size(drive.NeededBytes) : "",
                hasFair ? Size(drive.FreeBytes) : "",
                hasFair ? SafeText.Of(drive.Path ?? "-") : "");
        }

        table.Write(output);
    }

    private static string Left(LayoutReport report) => report switch
    {
        { ObjectsLeft: { } objects, RemainingSeconds: { } seconds } when report.Waiting + report.UnderWay > 0 =>
            string.Create(CultureInfo.InvariantCulture, $"; about {objects} objects and {seconds:F0} s left"),
        { RemainingSeconds: { } seconds } when report.Waiting + report.UnderWay > 0 => Left(seconds),
        _ => "",
    };

    private static string Left(double? seconds) =>
        seconds is null ? "" : string.Create(CultureInfo.InvariantCulture, $"; about {seconds:F0} s left");

    private static string Size(long? bytes) => bytes is { } known ? ByteSize.Format(known) : "-";

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
