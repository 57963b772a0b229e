using System.CommandLine;

namespace Cairn.Cli.Commands.Objects;

/// <summary>The commands for buckets and objects, which work with any S3 server.</summary>
internal static class ObjectCommands
{
    public static List<Command> Build() =>
    [
        ListCommand.BuildList(), CopyCommand.BuildCopy(), SyncCommand.BuildSync(), CopyCommand.BuildMove(), RemoveCommand.Build(),
        CopyCommand.BuildCat(), StatCommand.Build(), BucketCommand.BuildCreate(), BucketCommand.BuildDelete(), ListCommand.BuildUsage(),
        PresignCommand.Build(), SyncCommand.BuildDiff(), ReadyCommand.Build(), CompletionCommand.Build(),
    ];

    /// <summary>Whether the command line runs a command whose arguments include file names or patterns.</summary>
    public static bool TakesFileNames(string[] arguments) => arguments is ["cp" or "mv" or "sync" or "diff" or "rm", ..];
}
