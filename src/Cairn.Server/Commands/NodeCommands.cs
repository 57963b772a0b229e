using Cairn.Cli;
using Cairn.Cli.Commands.Migrate;

namespace Cairn.Server.Commands;

/// <summary>The commands that need the server's own layers.</summary>
internal static class NodeCommands
{
    public static IReadOnlyList<LazyCommand> All { get; } =
    [
        new("migrate", () => MigrateCommand.Build(MigrationDrives.Open)),
        new("server", ServerCommand.Build) { NeedsLinux = true },
        new("tables", TablesCommand.Build) { NeedsLinux = true },
        new("inspect", InspectCommand.Build) { NeedsLinux = true },
        new("salvage", SalvageCommand.Build) { NeedsLinux = true },
        new("drive", DriveCommand.Build) { NeedsLinux = true },
        new("cluster", ClusterCommand.Build) { NeedsLinux = true },
        new("certs", CertsCommand.Build),
        new("operator", OperatorCommand.Build) { NeedsLinux = true },
    ];
}
