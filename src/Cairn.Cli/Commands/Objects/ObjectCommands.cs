namespace Cairn.Cli.Commands.Objects;

/// <summary>The commands for buckets and objects, which work with any S3 server.</summary>
internal static class ObjectCommands
{
    public static IReadOnlyList<LazyCommand> All { get; } =
    [
        new("ls", ListCommand.BuildList),
        new("cp", CopyCommand.BuildCopy),
        new("sync", SyncCommand.BuildSync),
        new("mv", CopyCommand.BuildMove),
        new("rm", RemoveCommand.Build),
        new("cat", CopyCommand.BuildCat),
        new("stat", StatCommand.Build),
        new("mb", BucketCommand.BuildCreate),
        new("rb", BucketCommand.BuildDelete),
        new("du", ListCommand.BuildUsage),
        new("presign", PresignCommand.Build),
        new("diff", SyncCommand.BuildDiff),
        new("ready", ReadyCommand.Build),
        new("completion", CompletionCommand.Build),
    ];

    public static bool Contains(string name) => All.Any(command => command.Name == name);

    /// <summary>Whether the command line runs a command whose arguments include file names or patterns.</summary>
    public static bool TakesFileNames(string[] arguments) => arguments is ["cp" or "mv" or "sync" or "diff" or "rm", ..];
}
