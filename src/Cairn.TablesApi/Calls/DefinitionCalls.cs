using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;
using Cairn.Tables.Service;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Contracts;

namespace Cairn.TablesApi.Calls;

/// <summary>Makes, describes, changes and drops tables.</summary>
internal sealed class DefinitionCalls(TableService service)
{
    public async Task<Answers.Done> CreateAsync(Requests.CreateTable request, Caller caller, CancellationToken cancellationToken)
    {
        string name = Given.Text(request.TableName, "table_name");
        caller.Demand(TableAction.Create, name);
        TableSettings settings = request.Config?.ApplyTo(new TableSettings()) ?? new TableSettings();
        IReadOnlyList<ColumnDeclaration> columns = Given.List(request.Columns, "columns");
        if (columns.Any(column => column.Name is null || column.Type is null))
        {
            throw TableException.Invalid("Each column must have a name and a type.");
        }

        bool isMade = await service.Definitions.CreateAsync(name, settings, columns, request.IfNotExists, cancellationToken);
        return new(isMade ? $"The table {name} was created." : $"The table {name} already exists and was not changed.");
    }

    public async Task<Answers.TableList> ListAsync(string? pattern, Caller caller, CancellationToken cancellationToken)
    {
        var tables = await service.Definitions.ListAsync(string.IsNullOrEmpty(pattern) ? null : pattern, caller.Access, cancellationToken);
        return new([.. tables.Select(table => Render(table) with { Snapshots = null })], tables.Count);
    }

    public async Task<Answers.OneTable> DescribeAsync(string name, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Read, Given.Text(name, "table_name"));
        Answers.Table table = Render(await service.Definitions.DescribeAsync(name, cancellationToken));
        return new(table, table.Stats);
    }

    public async Task<Answers.Dropped> DropAsync(
        string name, bool ifExists, bool cascade, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Drop, Given.Text(name, "table_name"));
        try
        {
            int files = await service.Definitions.DropAsync(name, cascade, cancellationToken);
            return new(true, $"The table {name} was dropped.", files);
        }
        catch (TableException failure) when (ifExists && failure.Error == TableError.NotFound)
        {
            return new(true, $"There is no table {name}.", 0);
        }
    }

    public async Task<Answers.Done> AlterAsync(string name, Requests.AlterTable request, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Alter, name);
        IReadOnlyList<SchemaChange> changes = Given.List(request.Changes, "changes");
        if (changes.Count == 0 || changes.Any(change => change.Action is null || change.Column is null))
        {
            throw TableException.Invalid("The field changes must be a list in which each item has an action and a column.");
        }

        await service.Definitions.AlterAsync(name, changes, cancellationToken);
        return new($"The columns of {name} were changed.");
    }

    public async Task<Answers.Done> ConfigureAsync(string name, TableConfig config, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Alter, name);
        await service.Definitions.ConfigureAsync(name, config.ApplyTo, cancellationToken);
        return new($"The settings of {name} were changed.");
    }

    public async Task<Answers.Done> CompactAsync(string name, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Write, name);
        return new($"Files replaced by compaction: {await service.CompactAsync(name, cancellationToken)}.");
    }

    public async Task<Answers.Done> FlushAsync(string name, Caller caller, CancellationToken cancellationToken)
    {
        caller.Demand(TableAction.Write, name);
        await service.FlushAsync(name, cancellationToken);
        return new($"The log of {name} was flushed.");
    }

    private static Answers.Table Render(TableDescription table)
    {
        TableStatistics figures = table.Statistics;
        Answers.Stats stats = new(figures.Rows, figures.LogRows, figures.Files, figures.SizeBytes, figures.OldestRow, figures.NewestRow);
        return new(table.Name, TableConfig.Of(table.Settings), table.Created, "active", stats)
        {
            LastWrite = figures.LastWrite,
            Columns = table.Columns,
            Snapshots = [.. table.Snapshots.Select(each => new Answers.Snapshot($"{each.Id}", each.Time, each.Operation, each.Rows))],
            MetadataLocation = table.MetadataLocation,
        };
    }
}
