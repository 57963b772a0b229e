using System.CommandLine;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Commands.Admin.Diagnostics;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Commands.Admin.Import;

namespace Cairn.Cli.Commands;

/// <summary><c>cairn admin</c>: looks at a running cluster and changes it.</summary>
internal static class AdminCommand
{
    public static Command Build()
    {
        var command = new Command("admin", "Monitors and administers a running cluster through any of its nodes.");
        command.Add(StatusCommand.Build());
        command.Add(DriveCommand.Build());
        command.Add(VerdictCommand.Build());
        command.Add(MetricsCommand.Build());
        command.Add(CapacityCommand.Build());
        command.Add(UsageCommand.Build());
        command.Add(QuotaCommand.Build());
        command.Add(LimitCommand.Build());
        command.Add(InventoryCommand.Build());
        command.Add(TablesBucketCommand.Build());
        command.Add(SiteCommand.Build());
        command.Add(EventsCommand.Build());
        command.Add(ReplicationCommand.Build());
        command.Add(HealCommand.Build());
        command.Add(LostCommand.Build());
        command.Add(ChangesCommand.Build());
        command.Add(TraceCommand.Build());
        command.Add(LogsCommand.Build());
        command.Add(AuditCommand.Build());
        command.Add(SettingsCommand.Build());
        command.Add(SettingsCommand.BuildSet());
        command.Add(DoctorCommand.Build());
        command.Add(NetworkCommand.Build());
        command.Add(SupportBundleCommand.Build());
        command.Add(RestartCommand.Build());
        command.Add(LayoutCommand.Build());
        command.Add(EncryptionCommand.Build());
        command.Add(LifecycleCommand.Build());
        command.Add(ClockCommand.Build());
        command.Add(ShareCommand.Build());
        command.Add(UserCommand.Build());
        command.Add(GroupCommand.Build());
        command.Add(RoleCommand.Build());
        command.Add(PolicyCommand.Build());
        command.Add(KeyCommand.Build());
        command.Add(RevokeCommand.Build());
        command.Add(AccountCommand.Build());
        command.Add(ImportCommand.Build());
        return command;
    }
}
