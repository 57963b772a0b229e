using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Definitions;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Queries;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Authorizes and runs the statements that change rows or definitions. Each takes effect with one write to the store.</summary>
internal sealed class CommandRunner(
    TableCore core, QueryPlanner planner, TableChanges changes, TableDefinitions definitions, HistoryCommands history,
    CommentRunner comments)
{
    /// <returns>The number of rows that were written or deleted, if the statement changes rows.</returns>
    public Task<long?> RunAsync(Command command, QueryRequest request, CancellationToken cancellationToken) =>
        WithSafeErrorsAsync<long?>(command, request.Access, async () =>
        {
            Authorize(command, request.Access);
            request.Copied?.Locked.UnionWith(ListLocked(command));
            await JoinTransactionAsync(command, request, cancellationToken);
            switch (command)
            {
                case Command.Change change:
                    return await changes.RunAsync(change, request, cancellationToken);
                case ObjectExport export:
                    return await new ExportRunner(core, planner).RunAsync(export, request, cancellationToken);
                case Command.CreateTable create:
                    return await new TableCreation(core, planner).RunAsync(create, request, cancellationToken);
                case Command.AlterColumns alter:
                    await definitions.AlterAsync(alter, request, cancellationToken);
                    return null;
                case Command.CreateIndex index:
                    await definitions.IgnoreAsync(index, request, cancellationToken);
                    return null;
                case CompoundCommand compound:
                    CompoundRunner runner = new(core, request, step => RunAsync(step, request, cancellationToken));
                    await runner.RunAsync(compound, cancellationToken);
                    return null;
                default:
                    await DefineAsync(command, request, cancellationToken);
                    request.OnDefined(command);
                    return null;
            }
        });

    /// <summary>Plans the query of the statement, if it has one. Nothing is changed.</summary>
    public async Task<QueryJob?> PreviewAsync(Command command, QueryRequest request, CancellationToken cancellationToken)
    {
        Authorize(command, request.Access);
        switch (command)
        {
            case Command.Change change:
                TableView target = await core.Log.ReadAsync(change.Table, cancellationToken);
                return (await new ChangePlanner(core, planner).PlanAsync(change, target, request, cancellationToken)).Query;
            case Command.CreateTable { Query: { } query }:
                return await planner.PlanAsync(request with { Sql = query }, cancellationToken);
            case ObjectExport export:
                return await planner.PlanAsync(request with { Sql = export.Query }, cancellationToken);
            case Command.CreateView view:
                return await planner.PlanAsync(request with { Sql = view.Query }, cancellationToken);
            default:
                return null;
        }
    }

    public async Task<InsertTarget> DescribeTargetAsync(
        Command.Insert insert, QueryRequest request, CancellationToken cancellationToken)
    {
        Authorize(insert, request.Access);
        TableView view = await core.Log.ReadAsync(insert.Table, cancellationToken);
        TargetTable table =
            new(view.State.RequireManaged(), await core.Log.ReadColumnsAsync(view, cancellationToken), null, []);
        return new InsertTarget(
            insert.Table,
            insert.Columns is { } names ? table.MatchInserted(names, names.Count) : table.Columns,
            count => table.MatchInserted(insert.Columns, count));
    }

    /// <summary>Removes the position from an error, because it refers to a generated SELECT and not to the caller's text.</summary>
    /// <remarks>That SELECT also names all columns of the table, so only a caller who may read the table sees its errors.</remarks>
    public static async Task<T> WithSafeErrorsAsync<T>(Command command, TableAccess access, Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (TableException failure) when (command is Command.Change change && HiddenColumns.CouldLeak(failure, access, change.Table))
        {
            throw HiddenColumns.Refuse(change.Table);
        }
        catch (TableException failure) when (command is Command.Change or Command.AlterColumns
            && failure is { Error: TableError.NotFound, Condition: SqlCondition.WrongObjectType })
        {
            // PostgreSQL can change the rows of a simple view, and rename its columns.
            throw new TableException(failure.Error, failure.Message, failure) { Condition = SqlCondition.NotSupported };
        }
        catch (TableException failure) when (failure.Position is not null)
        {
            throw new TableException(failure.Error, failure.Message, failure);
        }
    }

    /// <summary>Covers what the statement changes. <see cref="NameResolver"/> covers what its expressions read.</summary>
    private static void Authorize(Command command, TableAccess access)
    {
        if (command is CompoundCommand compound)
        {
            foreach (Command part in compound.Parts)
            {
                Authorize(part, access);
            }

            return;
        }

        (TableAction, TableName)[] needed = command switch
        {
            Command.Insert { OnConflict: null } insert => [(TableAction.Write, insert.Table)],
            Command.Change change => [(TableAction.Write, change.Table), (TableAction.Read, change.Table)],
            Command.CreateTable { Query: null } create => [(TableAction.Create, create.Name)],
            Command.CreateTable create => [(TableAction.Create, create.Name), (TableAction.Write, create.Name)],
            Command.CreateIndex index => [(TableAction.Create, index.Table)],
            Command.AlterColumns alter => [(TableAction.Alter, alter.Name)],
            Command.AlterHistory alter => [(TableAction.Alter, alter.Name)],
            Command.AlterSettings alter => [(TableAction.Alter, alter.Name)],

            // Without Read, a caller could move a table to a name that it may read.
            Command.RenameTable(var from, var to) => [(TableAction.Read, from), (TableAction.Drop, from), (TableAction.Create, to)],
            Command.DropTable drop => [(TableAction.Drop, drop.Name)],
            Command.CreateView { Replaces: false } create => [(TableAction.Create, create.Name)],
            Command.CreateView create => [(TableAction.Create, create.Name), (TableAction.Alter, create.Name)],
            Command.DropView drop => [(TableAction.Drop, drop.Name)],
            CommentCommand.OnRelation comment => [(TableAction.Alter, comment.Name)],
            Command.CreateSchema or Command.DropSchema or CommentCommand.OnSchema => [],
            ObjectExport => [],
            _ => throw new ArgumentOutOfRangeException(nameof(command)),
        };
        foreach ((TableAction action, TableName name) in needed)
        {
            access.Demand(action, name);
        }

        if (command is Command.CreateSchema created)
        {
            access.DemandOnNamespace(TableAction.Create, created.Name);
        }
        else if (command is Command.DropSchema dropped)
        {
            access.DemandOnNamespace(TableAction.Drop, dropped.Name);
        }
        else if (command is CommentCommand.OnSchema commented)
        {
            access.DemandOnNamespace(TableAction.Alter, commented.Name);
        }
    }

    /// <summary>Lists the tables that PostgreSQL would close to other writers.</summary>
    private static TableName[] ListLocked(Command command) => command switch
    {
        Command.RenameTable rename => [rename.NewName],
        Command.AlterColumns alter => [alter.Name],
        Command.CreateTable { IfNotExists: false } create => [create.Name],
        Command.CreateIndex index => [index.Table],
        Command.Delete { Condition: null } truncate => [truncate.Table],
        _ => [],
    };

    /// <summary>
    /// Lets a change of a table's definition wait for the other writers, which it would otherwise fail.
    /// </summary>
    private async Task JoinTransactionAsync(Command command, QueryRequest request, CancellationToken cancellationToken)
    {
        if (core.Drafts is not { } drafts)
        {
            return;
        }

        if (command is Command.AlterHistory)
        {
            // A draft has no snapshot for a tag to name.
            throw new NotAtomicException();
        }

        TableName? table = command switch
        {
            Command.DropTable drop => drop.Name,
            Command.RenameTable rename => rename.Name,
            Command.AlterColumns alter => alter.Name,
            Command.AlterSettings alter => alter.Name,
            _ => null,
        };
        if (table is not null)
        {
            await core.TakeTurnAsync(table, request.LockTimeout, cancellationToken);

            // In a repeatable read, a draft has no log. The rows in the log must reach its files first.
            await drafts.PinAsync(core.Names, table, cancellationToken);
        }
    }

    private Task DefineAsync(Command command, QueryRequest request, CancellationToken cancellationToken) => command switch
    {
        Command.AlterHistory alter => history.RunAsync(alter, request.Warn, cancellationToken),
        Command.AlterSettings alter => ConfigureAsync(alter, cancellationToken),
        Command.RenameTable rename => new RenameRunner(core, request).RunAsync(rename, cancellationToken),
        CommentCommand comment => comments.RunAsync(comment, cancellationToken),
        Command.DropTable drop => DropAsync(drop, request.Copied, cancellationToken),
        Command.CreateView create => new ViewCreation(core, planner).RunAsync(create, request, cancellationToken),
        Command.DropView drop => DropAsync(drop, cancellationToken),
        Command.CreateSchema create => CreateAsync(create, cancellationToken),
        _ => DropAsync((Command.DropSchema)command, cancellationToken),
    };

    private async Task ConfigureAsync(Command.AlterSettings alter, CancellationToken cancellationToken)
    {
        TableDescription table = await definitions.DescribeAsync(alter.Name.ToString(), cancellationToken);
        SettingRules.CheckSortColumns(alter.Apply(new TableSettings()), table.Columns.Select(column => column.Name));
        await definitions.ConfigureAsync(table.Name, alter.Apply, cancellationToken);
    }

    private async Task DropAsync(Command.DropTable drop, CopiedTables? copied, CancellationToken cancellationToken)
    {
        if (copied is not null && await copied.CheckDropAsync(core.Log, drop.Name, cancellationToken) is { } id
            && core.Drafts is null)
        {
            await copied.DropAsync(id, drop.Name, cancellationToken);
            return;
        }

        try
        {
            await definitions.DropAsync(drop.Name.ToString(), cascade: false, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.NotFound && drop.IfExists)
        {
            if (await core.Names.IsViewAsync(drop.Name, cancellationToken))
            {
                throw;
            }
        }
    }

    private async Task DropAsync(Command.DropView drop, CancellationToken cancellationToken)
    {
        if (await core.Names.DropViewAsync(drop.Name, cancellationToken))
        {
            return;
        }

        if (await definitions.ExistsAsync(drop.Name, cancellationToken))
        {
            throw new TableException(TableError.NotFound, $"{drop.Name} is a table, not a view. Use DROP TABLE.")
            {
                Condition = SqlCondition.WrongObjectType,
            };
        }

        if (!drop.IfExists)
        {
            throw new TableException(TableError.NotFound, $"There is no view {drop.Name}.");
        }
    }

    private async Task CreateAsync(Command.CreateSchema create, CancellationToken cancellationToken)
    {
        if (!TableName.IsPlainName(create.Name))
        {
            throw TableName.NotPlain(create.Name, "namespace");
        }

        if (!await core.Namespaces.CreateAsync(create.Name, [], cancellationToken) && !create.IfNotExists)
        {
            throw TableNamespaces.Taken(create.Name);
        }
    }

    private async Task DropAsync(Command.DropSchema drop, CancellationToken cancellationToken)
    {
        if (drop.Name == TableName.DefaultNamespace)
        {
            throw TableException.Invalid("The default namespace cannot be dropped.");
        }

        if (!await core.Namespaces.DropAsync(drop.Name, cancellationToken) && !drop.IfExists)
        {
            throw TableNamespaces.NotFound(drop.Name);
        }
    }
}
