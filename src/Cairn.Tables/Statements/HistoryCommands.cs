using System.Globalization;
using System.Text.Json.Nodes;
using Cairn.Tables.Backups;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Creates and drops branches and tags, purges tables, and switches the maintenance of other engines' tables.</summary>
internal sealed class HistoryCommands(TableCore core, Flusher flusher)
{
    private const int MaxNameLength = 255;

    public async Task RunAsync(Command.AlterHistory command, Action<string> warn, CancellationToken cancellationToken)
    {
        if (command is Command.PurgeTable)
        {
            await new RowPurge(core, flusher).RunAsync(command.Name, cancellationToken);
            warn(RowPurge.Remainder);
            return;
        }

        // The flush makes a new branch or tag include every acknowledged row.
        TableState table = await flusher.FlushAllAsync(command.Name, cancellationToken);
        await core.Roots.EditAsync(table.Id, state => command switch
        {
            _ when !state.IsCalled(command.Name) => throw TableNames.NotFound(command.Name),
            Command.CreateRef create => Create(state, create),
            Command.DropRef drop => Drop(state, drop),
            _ => Switch(state, (Command.SetMaintenance)command),
        }, cancellationToken);
    }

    private static string CheckUnreserved(string name) => name == TableMetadata.MainBranch || BackupName.IsTag(name)
        ? throw TableException.Invalid(
            SqlCondition.ReservedName,
            $"The branch or tag '{name}' is managed by Cairn. Use another name.")
        : name;

    private MetadataEdit Create(TableState state, Command.CreateRef create)
    {
        if (create.Ref.Length is 0 or > MaxNameLength || long.TryParse(create.Ref, CultureInfo.InvariantCulture, out _))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidName,
                $"The name of a {create.Kind} must have 1 to {MaxNameLength} characters and not be a number.");
        }

        if (state.Metadata.Refs.ContainsKey(CheckUnreserved(create.Ref)))
        {
            throw new TableException(TableError.Exists, $"The table already has a branch or tag '{create.Ref}'. Drop it first.");
        }

        long snapshot = create.Snapshot ?? state.Metadata.Current?.Id
            ?? throw TableException.Invalid(
                SqlCondition.NotInPrerequisiteState,
                $"The table {state.Name} has no snapshot yet. Write rows first.");
        return core.Roots.Edit(state).SetRef(create.Ref, new JsonObject { ["type"] = create.Kind, ["snapshot-id"] = snapshot });
    }

    private MetadataEdit Drop(TableState state, Command.DropRef drop) =>
        state.Metadata.Refs.ContainsKey(CheckUnreserved(drop.Ref)) && state.Metadata.Branches.Contains(drop.Ref) == (drop.Kind == "branch")
            ? core.Roots.Edit(state).SetRef(drop.Ref, null)
            : throw new TableException(TableError.NotFound, $"The table {state.Name} has no {drop.Kind} '{drop.Ref}'.");

    private MetadataEdit Switch(TableState state, Command.SetMaintenance set) => state.IsManaged
        ? throw TableException.Invalid(
            SqlCondition.NotInPrerequisiteState,
            $"Cairn created the table {state.Name} and always maintains it.")
        : core.Roots.Edit(state).SetProperty(TableProperties.Maintenance, set.IsEnabled ? "true" : null);
}
