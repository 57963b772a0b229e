using System.Text.Json;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Queries;

public sealed record QueryRequest(string Sql, TableAccess Access)
{
    /// <summary>Rows in a page, 1 to 10,000.</summary>
    public int Limit { get; init; } = 100;

    /// <summary>From the page before. With a cursor the statement is not looked at.</summary>
    public string? Cursor { get; init; }

    /// <summary>Values for $1, $2 and so on: text, numbers, booleans or null.</summary>
    public IReadOnlyList<JsonElement> Parameters { get; init; } = [];

    /// <summary>A result that is not paged is cut after the row that exceeds this size.</summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>Allows a cached answer of this age, even if rows were written since.</summary>
    public TimeSpan MaxAge { get; init; }
}
