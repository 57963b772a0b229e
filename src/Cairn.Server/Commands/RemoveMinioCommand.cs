using System.CommandLine;
using Cairn.Cli;
using Cairn.Cli.Output;
using Cairn.Server.Conversion;
using Cairn.Server.Options;

namespace Cairn.Server.Commands;

/// <summary><c>cairn drive remove-minio</c> frees the space that MinIO's files take on converted drives.</summary>
internal static class RemoveMinioCommand
{
    private const string Name = "drive remove-minio";

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "remove-minio",
            "Removes MinIO's files from drives that were converted in place. After that, you cannot go back to MinIO.",
            [
                new("Check, and list the folders that would be removed", "cairn drive remove-minio /data{1...4}"),
                new("Remove them", "cairn drive remove-minio --yes /data{1...4}"),
            ])
        {
            Notes = """
                The command refuses unless the conversion's comparison passed, nothing was left out, and MinIO's files have not changed
                since. The node can keep running. If the command is interrupted, run it again. The exit code is 0 on success, 4 if
                the command refuses, and 3 if a drive cannot be used or MinIO is running.
                """,
        };
        var drives = new Argument<string[]>("drives")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "The same directories as for 'cairn server'; {1...4} stands for a range.",
        };
        var yes = new Option<bool>("--yes") { Description = "Remove the files. Without this flag, nothing changes." };
        command.Add(drives);
        command.Add(yes);
        command.SetAction((parsed, cancellationToken) =>
            RunAsync(parsed.GetRequiredValue(drives), parsed.GetValue(yes), Console.Out, Console.Error, cancellationToken));
        return command;
    }

    public static async Task<int> RunAsync(
        string[] patterns, bool removes, TextWriter output, TextWriter errors, CancellationToken cancellationToken)
    {
        if (!OfflineDrives.TryExpand(patterns, Name, out List<string> paths))
        {
            return ExitCodes.Usage;
        }

        try
        {
            DriveRoot[] roots = await Task.WhenAll(paths.Select(DriveRoot.ReadAsync));
            if (MinioRemoval.FindObstacle(roots, output, cancellationToken) is { } obstacle)
            {
                errors.WriteLine($"cairn {Name}: {obstacle} Nothing was removed. See {ConversionSettings.Manual}.");
                return ExitCodes.Findings;
            }

            if (removes)
            {
                MinioRemoval.Remove(roots, output, cancellationToken);
                output.WriteLine("MinIO's files were removed. Keep starting the node with the same drives.");
                return ExitCodes.Success;
            }

            foreach (string folder in roots.SelectMany(MinioRemoval.ListFolders))
            {
                output.WriteLine($"Would remove {folder}");
            }

            output.WriteLine("All checks passed. To remove MinIO's files permanently, add --yes.");
            return ExitCodes.Success;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            errors.WriteLine($"cairn {Name}: {SafeText.Of(failure.Message)}");
            return ExitCodes.Unavailable;
        }
    }
}
