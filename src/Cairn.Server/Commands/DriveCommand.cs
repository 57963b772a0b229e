using System.CommandLine;
using System.Text.Json;
using Cairn.Cli;
using Cairn.Cli.Input;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Hosting;
using Cairn.Objects.Formation;
using Cairn.Server.Composition;
using Cairn.Server.Inspection;

namespace Cairn.Server.Commands;

/// <summary><c>cairn drive</c>: finds out whether drives that do not vote have lost anything, and lets them vote again.</summary>
internal static class DriveCommand
{
    private const string Codes =
        "The exit code is 0 if no data is lost, 4 if data is or may be lost, and 3 if a drive cannot be read.";

    private enum Consent
    {
        None,
        WholeDrives,
        AllDrives,
    }

    public static Command Build()
    {
        var command = new Command("drive", "Checks, accepts and repairs a stopped node's drives, or removes MinIO's files from drives.");
        command.Add(BuildCheck());
        command.Add(BuildAccept());
        command.Add(RepairCommand.Build());
        command.Add(RemoveMinioCommand.Build());
        return command;
    }

    private static CommandWithExamples BuildCheck()
    {
        var command = new CommandWithExamples(
            "check",
            "Compares a stopped node's drives and reports what is missing from each drive that may have lost writes. Changes nothing.",
            [new("All drives of the node", "cairn drive check /mnt/drive{1...4}")])
        {
            Notes = Codes,
        };
        (Argument<string[]> drives, Option<bool> json) = AddCommon(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(drives)!, Consent.None, parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static CommandWithExamples BuildAccept()
    {
        var command = new CommandWithExamples(
            "accept",
            "Runs 'cairn drive check', then marks a stopped node's drives as usable, although they may have lost writes.",
            [
                new("Only check", "cairn drive accept /mnt/drive{1...4}"),
                new("Accept the drives that have lost nothing", "cairn drive accept --yes /mnt/drive{1...4}"),
            ])
        {
            Notes = $"""
                Use this if the store cannot open because too many drives are in doubt (may have lost writes). If enough drives are
                healthy, start the node instead: it rebuilds the others. Run the command as the user that runs the node, or as
                root, in which case it becomes the owner of the drives.
                The exit code is 3 if a drive cannot be read, 4 if data is known to be lost or a drive that may have lost data is not
                accepted, and 0 otherwise. After --accept-losses, 0 therefore does not prove that nothing is lost.
                """,
        };
        (Argument<string[]> drives, Option<bool> json) = AddCommon(command);
        var yes = new Option<bool>("--yes") { Description = "Accept the drives that have lost nothing. By default, nothing changes." };
        var losses = new Option<bool>("--accept-losses")
        {
            Description = "Also accept drives that have or may have lost data, such as old snapshots. "
                + "Data that was stored only on those drives is lost permanently, and deleted objects may reappear.",
        };
        command.Add(yes);
        command.Add(losses);
        command.SetAction((parsed, cancellationToken) =>
        {
            (bool isYes, bool isLossy) = (parsed.GetValue(yes), parsed.GetValue(losses));
            if (isLossy && !isYes && Confirmation.IsTerminal
                && !Confirmation.Ask("The drives will be used as they are. Deleted or overwritten objects may reappear."))
            {
                return Task.FromResult(ExitCodes.Failure);
            }

            Consent consent = isLossy ? Consent.AllDrives : isYes ? Consent.WholeDrives : Consent.None;
            return RunAsync(parsed.GetValue(drives)!, consent, parsed.GetValue(json), cancellationToken);
        });
        return command;
    }

    private static (Argument<string[]> Drives, Option<bool> Json) AddCommon(Command command)
    {
        var drives = new Argument<string[]>("drives")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "The directories of all drives of the node; {1...4} stands for a range.",
        };
        var json = new Option<bool>("--json") { Description = "Write the findings as JSON." };
        command.Add(drives);
        command.Add(json);
        return (drives, json);
    }

    /// <param name="patterns">All drives of the node.</param>
    /// <param name="consent">Which of the drives in doubt to accept.</param>
    /// <param name="isJson">For scripts.</param>
    /// <param name="cancellationToken">Ends the check.</param>
    private static async Task<int> RunAsync(string[] patterns, Consent consent, bool isJson, CancellationToken cancellationToken)
    {
        if (!OfflineDrives.TryExpand(patterns, "drive", out List<string> paths))
        {
            return ExitCodes.Usage;
        }

        if (consent != Consent.None)
        {
            DriveOwner.Become(paths);
        }

        DriveReview review = await DriveReview.RunAsync(paths, cancellationToken);
        List<ReviewedDrive> drives = [];
        foreach (ReviewedDrive drive in review.Drives)
        {
            bool isAllowed = consent == Consent.AllDrives || (consent == Consent.WholeDrives && drive.IsWhole && review.Unseen == 0);
            drives.Add(isAllowed && drive is { IsDoubted: true, Problem: null } ? await AcceptAsync(drive) : drive);
        }

        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(drives, InspectionJson.Default.ListReviewedDrive));
        }
        else
        {
            ReviewText.Write(drives, review, Console.Out);
        }

        return drives.Any(drive => drive.Problem is not null) ? ExitCodes.Unavailable
            : drives.All(drive => drive.IsAccepted ? !drive.HasKnownLosses : drive.IsWhole) && review.Unseen == 0 ? ExitCodes.Success
            : ExitCodes.Findings;
    }

    private static async Task<ReviewedDrive> AcceptAsync(ReviewedDrive drive) =>
        await TryAcceptAsync(drive.Path) is { } problem ? drive with { Problem = problem } : drive with { IsAccepted = true };

    /// <returns>Why the drive was not accepted, or null if it was.</returns>
    public static async Task<string?> TryAcceptAsync(string path)
    {
        try
        {
            await DriveAcceptance.RunAsync(path, new OsDriveOptions
            {
                Time = TimeProvider.System,
                Entropy = new SystemEntropy(),
                Scheduler = new ThreadPoolScheduler(),
            });
            return null;
        }
        catch (DriveIoException failure)
        {
            return failure.Message;
        }
    }
}
