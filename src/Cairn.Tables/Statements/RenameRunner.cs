using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Queries;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Runs RENAME TO and SET SCHEMA for a table or a view. The caller has checked the permissions.</summary>
internal sealed class RenameRunner(TableCore core, QueryRequest request)
{
    public async Task RunAsync(Command.RenameTable rename, CancellationToken cancellationToken)
    {
        rename.NewName.RequirePlain();
        string? readers = await FindReadersAsync(rename.Name, cancellationToken);
        if (await core.Names.FindViewFileAsync(rename.Name, cancellationToken) is { } file)
        {
            await RenameViewAsync(rename, file, readers, cancellationToken);
            return;
        }

        TableState table = await core.Names.ReadAsync(rename.Name, cancellationToken);
        if (!await core.Names.RenameAsync(table, rename.NewName, readers, cancellationToken))
        {
            throw TableNames.Taken(rename.NewName);
        }
    }

    /// <summary>Only PostgreSQL's clients expect a view to depend on a table that has lost its name.</summary>
    private async Task<string?> FindReadersAsync(TableName name, CancellationToken cancellationToken)
    {
        if (!request.Dialect.IsPostgres || name.IsTemporary)
        {
            return null;
        }

        ViewDependencies dependencies = await ViewDependencies.ReadAsync(core, cancellationToken);
        TableName[] readers = await dependencies.ListReadersAsync(name, request.Dialect, cancellationToken);
        if (readers.Any(view => request.Access.May(TableAction.Read, view)))
        {
            request.Warn($"The views over {name} do not follow a rename. They read whatever has the name in their "
                + "query. Replace them to use the new name.");
        }

        return dependencies.Encode(readers);
    }

    private async Task RenameViewAsync(
        Command.RenameTable rename, StoredObject file, string? readers, CancellationToken cancellationToken)
    {
        try
        {
            await ViewRename.RunAsync(core, rename.Name, file, rename.NewName, readers, cancellationToken);
        }
        catch (TableException failure) when (failure.Error is TableError.Conflict or TableError.Busy)
        {
            // The view may already have been written under its new name.
            request.OnDefined(rename);
            throw;
        }
    }
}
