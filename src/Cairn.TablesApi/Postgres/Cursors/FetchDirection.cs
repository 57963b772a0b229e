namespace Cairn.TablesApi.Postgres.Cursors;

internal enum FetchDirection
{
    /// <summary>Every row on the way, up to a number of rows.</summary>
    Range,

    /// <summary>The one row that has a given number.</summary>
    Absolute,

    /// <summary>The one row at a given distance from the current row.</summary>
    Relative,
}
