using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>The table of an INSERT whose rows are not known yet.</summary>
/// <param name="Name">The table.</param>
/// <param name="Columns">The columns that the statement lists, or else all columns.</param>
/// <param name="Match">Returns the columns for a row with this number of values, or refuses the number.</param>
public sealed record InsertTarget(
    TableName Name, IReadOnlyList<Column> Columns, Func<int, IReadOnlyList<Column>> Match);
