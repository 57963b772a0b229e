using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Definitions;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Cairn.Tables.Syntax;

namespace Cairn.Tables.Statements;

/// <summary>Runs CREATE TABLE.</summary>
/// <remarks>
/// Steps of CREATE TABLE AS: (1) create the table in the dropped state; (2) write and commit its rows; (3) give it its name.
/// Failure: no reader sees the table before (3). After a crash, maintenance deletes it like any other dropped table.
/// </remarks>
internal sealed class TableCreation(TableCore core, QueryPlanner planner)
{
    /// <returns>The number of rows that were written, or null if the statement has no query or the table already exists.</returns>
    public async Task<long?> RunAsync(Command.CreateTable create, QueryRequest request, CancellationToken cancellationToken)
    {
        TableName name = create.Name.RequirePlain();
        if (await core.Names.IsTakenAsync(name, cancellationToken))
        {
            return Skip(create);
        }

        ColumnDialect dialect = new(request, isExact: request.Dialect.HasPostgresSemantics);
        List<Column> declared = [.. create.Columns.Select(dialect.Read)];
        if (create.Query is not null)
        {
            QueryShape shape = await planner.DescribeAsync(request with { Sql = create.Query }, cancellationToken);
            declared.AddRange(shape.Columns.Select(dialect.Read));
        }

        string id = core.Parts.NewId();
        MetadataEdit edit = await new TableDesign(core, create, request).BeginAsync(id, declared, cancellationToken);
        if (create.Query is null)
        {
            return (await core.Names.CreateAsync(name, id, edit, cancellationToken)).Id == id ? null : Skip(create);
        }

        TableState staged = await core.Names.StageAsync(name, id, edit, cancellationToken); // (1)
        try
        {
            Command.Insert insert = new(name, [.. declared.Select(column => column.Name)]) { Query = create.Query };
            long count = await FillAsync(staged, insert, request, cancellationToken); // (2)
            return await core.Names.NameAsync(id, name, cancellationToken) ? count : Skip(create); // (3)
        }
        finally
        {
            await DiscardIfStagedAsync(staged);
        }
    }

    private static long? Skip(Command.CreateTable create) => create.IfNotExists ? null : throw TableNames.Taken(create.Name);

    private async Task<long> FillAsync(TableState table, Command.Insert insert, QueryRequest request, CancellationToken cancellationToken)
    {
        ChangeResult written = await TableCore.PlanAsync(async () => await core.Parts.Engine.ChangeAsync(
            await new ChangePlanner(core, planner).PlanAsync(insert, new TableView(table, []), request, cancellationToken),
            cancellationToken));
        if (written.Files.Count > 0
            && !await core.TryAddFilesAsync(table, written, request.Copied, cancellationToken))
        {
            throw new TableException(TableError.Conflict, "Another request changed the new table before it was filled. Try again.");
        }

        return written.Rows;
    }

    /// <summary>Lets the next maintenance delete a table that did not get its name. This also runs after a cancellation.</summary>
    private async Task DiscardIfStagedAsync(TableState staged)
    {
        try
        {
            await core.Roots.EditAsync(
                staged.Id,
                state => state.Dropped == staged.Dropped ? core.Roots.Edit(state).SetProperty(TableProperties.Purged, "true") : null,
                CancellationToken.None);
        }
        catch (TableException)
        {
            // Maintenance then deletes the table after the retention period of dropped tables.
        }
    }
}
