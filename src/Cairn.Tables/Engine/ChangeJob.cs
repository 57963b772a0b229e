using Cairn.Tables.Catalog;

namespace Cairn.Tables.Engine;

/// <summary>Deletes or replaces the rows that a query selects from its first table, which has no log.</summary>
/// <param name="Query">Selects FileColumn and PositionColumn of these rows; in an update also all other columns.</param>
/// <param name="Target">Where to write.</param>
/// <param name="IsUpdate">Whether the selected rows are written again.</param>
public sealed record ChangeJob(QueryJob Query, FileTarget Target, bool IsUpdate)
{
    /// <summary>The place of a row's file in the scan, as SQL names it. No user's column has a point in its name.</summary>
    public const string FileColumn = "\"cairn.file\"";

    public const string PositionColumn = "\"cairn.position\"";
}
