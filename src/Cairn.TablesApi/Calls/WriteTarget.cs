using Cairn.Tables.Catalog;
using Cairn.Tables.Service;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Contracts;

namespace Cairn.TablesApi.Calls;

/// <summary>The table to which a caller wants to add rows.</summary>
internal sealed class WriteTarget(string? table, Caller caller)
{
    public string Table { get; } = Given.Table(table);

    /// <summary>The first write creates a table, so it needs that permission too.</summary>
    /// <remarks>If the table is dropped between this check and the write, the write creates it again.</remarks>
    public async ValueTask AuthorizeAsync(TableService service, CancellationToken cancellationToken)
    {
        TableName name = TableName.Parse(Table);
        caller.Access.Demand(TableAction.Write, name);
        if (!caller.Access.May(TableAction.Create, name) && !await service.Definitions.ExistsAsync(name, cancellationToken))
        {
            caller.Access.Demand(TableAction.Create, name);
        }
    }
}
