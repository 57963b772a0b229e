using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Log;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Queries;

/// <summary>Lists the tables and views that one caller may read.</summary>
/// <remarks>
/// Invariant: a view is listed only if the caller may also read everything below it, because its text and its columns reveal the names
/// and columns of those tables.
/// </remarks>
internal sealed class CatalogReader(TableCore core, TableAccess access)
{
    // A listing is held in memory, by the node and then by a worker. This allows about 200,000 columns.
    private const long MaxBytes = 24 << 20;
    private const int ItemBytes = 100;

    /// <param name="filter">Chooses the names to list.</param>
    /// <param name="withColumns">Whether the columns are needed. Finding those of a table requires reading its log.</param>
    /// <param name="cancellationToken">Stops the listing.</param>
    public async Task<List<Relation>> ListAsync(Func<TableName, bool> filter, bool withColumns, CancellationToken cancellationToken)
    {
        IEnumerable<TableName> names = (await core.Names.ListNamesAsync(null, cancellationToken))
            .Where(name => filter(name) && access.May(TableAction.Read, name));
        long sizeBytes = 0;
        List<Relation?> found = await StoreCalls.MapAsync(names, async name =>
        {
            Relation? relation = await FindAsync(name, withColumns, cancellationToken);
            if (relation is not null && Interlocked.Add(ref sizeBytes, SizeOf(relation)) > MaxBytes)
            {
                throw new TableException(TableError.Stopped, "There are too many tables and columns to list at once. "
                    + "Query information_schema with a condition such as table_schema = 'sales'.");
            }

            return relation;
        });
        return [.. found.OfType<Relation>()];
    }

    private static long SizeOf(Relation relation) => ItemBytes + (relation.ViewSql?.Length ?? 0)
        + (relation.Comment?.Length ?? 0) + relation.Columns.Sum(column => column.Comment?.Length ?? 0)
        + relation.Columns.Sum(column => (long)ItemBytes + column.Name.Length + column.Type.Length);

    public static RelationColumn Describe(Column column)
    {
        try
        {
            return new RelationColumn(column.Name, SqlText.TypeOf(column), column.IsRequired) { Rules = column.Rules };
        }
        catch (TableException)
        {
            // Another engine has used a type that Cairn cannot read. The table is still listed.
            return new RelationColumn(column.Name, column.Type, column.IsRequired);
        }
    }

    private async Task<Relation?> FindAsync(TableName name, bool withColumns, CancellationToken cancellationToken)
    {
        try
        {
            return await TableCore.PlanAsync(() => FindTableAsync(name, withColumns, cancellationToken))
                ?? await FindViewAsync(name, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.Damaged)
        {
            // One damaged table must not hide the others. A query of that table reports the problem.
            return new Relation(name, [], null);
        }
    }

    private async Task<Relation?> FindTableAsync(TableName name, bool withColumns, CancellationToken cancellationToken)
    {
        if (!withColumns)
        {
            TableOutline? outline = await core.Names.FindOutlineAsync(name, cancellationToken);
            return outline is null ? null : new Relation(name, [], null) { PrimaryKey = outline.PrimaryKey };
        }

        if (await core.Log.FindAsync(name, cancellationToken) is not TableView table)
        {
            return null;
        }

        IReadOnlyList<Column> columns = await core.Log.ReadColumnsAsync(table, cancellationToken);
        IReadOnlyDictionary<string, string> properties = table.State.Metadata.Properties;
        IEnumerable<RelationColumn> described = columns.Select(column =>
            Describe(column) with { Comment = properties.GetValueOrDefault(Comments.PropertyOf(column)) });
        return new Relation(name, [.. described], null)
        {
            PrimaryKey = table.State.Outline.PrimaryKey,
            Comment = properties.GetValueOrDefault(Comments.Property),
        };
    }

    private async Task<Relation?> FindViewAsync(TableName name, CancellationToken cancellationToken)
    {
        if (await core.Names.FindViewAsync(name, cancellationToken) is not { } view
            || !await new ViewVisibility(core, access).MaySeeAsync(view, cancellationToken))
        {
            return null;
        }

        RelationColumn[] columns = [.. view.Columns.Select(column => new RelationColumn(column.Name, column.Type, false)
        {
            Comment = view.Properties.GetValueOrDefault(Comments.PropertyOf(column)),
        })];
        return new Relation(name, columns, view.Sql)
        {
            Comment = view.Properties.GetValueOrDefault(Comments.Property),
            Reads = view.Reads,
        };
    }
}
