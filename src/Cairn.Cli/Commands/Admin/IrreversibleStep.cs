using System.CommandLine;

namespace Cairn.Cli.Commands.Admin;

/// <summary>An admin command that cannot be undone, and therefore asks first in a terminal.</summary>
/// <remarks>A command that shows a plan before it asks is not listed here.</remarks>
/// <param name="Command">The words after "cairn".</param>
/// <param name="Consequence">What the command does, for the question.</param>
/// <param name="Flag">The flag that selects the step, or null if the command always takes it.</param>
internal sealed record IrreversibleStep(string Command, string Consequence, string? Flag = null)
{
    public static IReadOnlyList<IrreversibleStep> All { get; } =
    [
        new("admin account remove", "The account will be deleted with its users, keys and policies."),
        new("admin changes", "The changes that this follower has not read will be discarded.", "--end"),
        new("admin clock confirm", "Locks will end and data will expire by the store's clock, even if that clock is wrong."),
        new("admin group remove", "The group will be deleted, and its members will lose its permissions."),
        new("admin inventory disable", "The bucket's inventory and journal will be deleted."),
        new("admin key remove", "The access key will be deleted."),
        new("admin key revoke-sessions", "The temporary credentials will stop working."),
        new("admin policy remove", "The policy will be deleted."),
        new("admin replication remove", "The target will be removed with its stored credentials."),
        new("admin role remove", "The role will be deleted, and its sessions will end."),
        new("admin share end", "The link will stop working."),
        new("admin site drop", "The superseded write will be deleted from the conflict log."),
        new("admin site leave", "This site will leave the federation and stop replicating. "
            + "No other site has its SQL tables, incomplete uploads, event rules or conflict log."),
        new("admin site remove", "The site will be removed. Data that only it has will never reach the others."),
        new("admin tables close-bucket", "Policies that do not name the tables bucket will lose access to it."),
        new("admin usage", "Releases without usage tracking will refuse to open the store.", "--keep"),
        new("admin user remove", "The user will be deleted with all of the user's access keys."),
    ];

    public bool IsTaken(ParseResult parsed) => Flag is null || parsed.GetValue<bool>(Flag);
}
