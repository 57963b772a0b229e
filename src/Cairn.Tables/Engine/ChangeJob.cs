using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Engine;

/// <summary>Inserts, replaces or deletes the rows that a query selects.</summary>
/// <param name="Query">Takes the places of existing rows from the table reference that is marked as the target, which has no log.</param>
/// <param name="Target">Where to write.</param>
/// <param name="Kind">What the selected rows mean.</param>
/// <param name="Columns">The columns of the table.</param>
public sealed record ChangeJob(QueryJob Query, FileTarget Target, ChangeKind Kind, IReadOnlyList<Column> Columns)
{
    /// <summary>
    /// The place of a row's file in the scan, as SQL names it. No user's column begins with "cairn.".
    /// </summary>
    public const string FileColumn = "\"cairn.file\"";

    public const string PositionColumn = "\"cairn.position\"";

    /// <summary>False for a row that a merge deletes.</summary>
    public const string KeptColumn = "\"cairn.kept\"";

    /// <summary>
    /// The job fails if a new row has the key of another row. The query's target must then include all rows.
    /// </summary>
    public bool ChecksUniqueIds { get; init; }

    /// <summary>
    /// Takes the sorted entries of some keys, and returns all files of the target in their order, with the KeyRows that the index knows.
    /// If this is null, the engine compares the new keys with all stored ones.
    /// </summary>
    public Func<Stream, CancellationToken, Task<IReadOnlyList<ScanFile>>>? FindHolders { get; init; }

    /// <summary>The job only checks its rows. It writes no file.</summary>
    public bool IsTrial { get; init; }

    /// <summary>If this is set, the query of a delete also selects all columns of the table.</summary>
    public ReturningJob? Returning { get; init; }

    /// <summary>The columns that the query selects besides those of the table, as SQL names them.</summary>
    public IEnumerable<string> OtherColumns => Kind switch
    {
        ChangeKind.Insert => [],
        ChangeKind.Merge => [FileColumn, PositionColumn, KeptColumn],
        _ => [FileColumn, PositionColumn, .. Returning?.Carried.Select((_, at) => CarriedColumn.NameAt(at)) ?? []],
    };

    /// <summary>The rules for the ids of inserted rows. Null if all of those ids are generated.</summary>
    public TableSettings? IdRules { get; init; }

    /// <summary>The timestamp of all new rows, if the query selects none. They then need neither sorting nor splitting by day.</summary>
    public DateTimeOffset? Timestamp { get; init; }
}
