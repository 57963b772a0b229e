using System.CommandLine;
using System.Text.Json;
using Cairn.Cli;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Server.Inspection;

namespace Cairn.Server.Commands;

/// <summary><c>cairn inspect</c>: reads drives that no node has open, changes nothing, and says whether they are whole.</summary>
/// <remarks>
/// Failure: a drive that cannot be inspected does not keep the others from it; the exit code is that of the worst one.
/// </remarks>
internal static class InspectCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "inspect",
            "Reads a stopped node's drives and reports their contents and any damage. Changes nothing.",
            [
                new("Check every byte of every shard", "cairn inspect /mnt/drive{1...4}"),
                new("Check only the index and that the files exist", "cairn inspect --quick /mnt/drive{1...4}"),
                new("For a script", "cairn inspect --json /mnt/drive1"),
            ])
        {
            Notes = "The exit code is 0 if all drives are intact, 4 if something is damaged, and 3 if a drive cannot be read.",
        };
        var drives = new Argument<string[]>("drives")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "The directories of the drives; {1...4} stands for a range.",
        };
        var quick = new Option<bool>("--quick") { Description = "Do not read the contents of shard files." };
        var json = new Option<bool>("--json") { Description = "Write the findings as JSON." };
        command.Add(drives);
        command.Add(quick);
        command.Add(json);
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(drives)!, !parsed.GetValue(quick), parsed.GetValue(json), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string[] patterns, bool readsShards, bool isJson, CancellationToken cancellationToken)
    {
        if (!OfflineDrives.TryExpand(patterns, "inspect", out List<string> paths))
        {
            return ExitCodes.Usage;
        }

        var inspections = new List<DriveInspection>();
        foreach (string path in paths)
        {
            inspections.Add(await InspectAsync(path, readsShards, cancellationToken));
            if (!isJson)
            {
                InspectionText.Write(inspections[^1], Console.Out);
            }
        }

        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(inspections, InspectionJson.Default.ListDriveInspection));
        }

        return inspections.Any(drive => drive.Problem is not null) ? ExitCodes.Unavailable
            : inspections.All(drive => drive.IsWhole) ? ExitCodes.Success
            : ExitCodes.Findings;
    }

    private static async Task<DriveInspection> InspectAsync(
        string path, bool readsShards, CancellationToken cancellationToken)
    {
        try
        {
            await using OfflineDrive drive = await OfflineDrive.OpenAsync(path);
            return new DriveInspection(path)
            {
                Drive = drive.Format.Drive.ToString(),
                Deployment = drive.Format.Deployment.ToString(),
                Status = drive.Status,
                Place = drive.Format.Position + 1,
                Places = drive.Format.Drives.Count,
                Report = await drive.InspectAsync(readsShards, cancellationToken),
            };
        }
        catch (DriveIoException failure)
        {
            return new DriveInspection(path) { Problem = failure.Message };
        }
    }
}
