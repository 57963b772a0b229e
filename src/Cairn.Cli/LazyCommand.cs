using System.CommandLine;

namespace Cairn.Cli;

/// <summary>A top-level command that is built only if the command line may need it.</summary>
/// <param name="Name">The name of the command that <paramref name="Build"/> returns.</param>
/// <param name="Build">Builds the command with its options and subcommands.</param>
public sealed record LazyCommand(string Name, Func<Command> Build)
{
    /// <summary>Whether the command is part of the server. On other systems, only its help is available.</summary>
    public bool NeedsLinux { get; init; }
}
