namespace Cairn.Tables.Engine;

/// <summary>Rows that accompany one statement, which reads them as <see cref="Table"/>.</summary>
/// <remarks>Invariant: the rows come from the caller of that statement, so reading them needs no permission.</remarks>
/// <param name="Sql">The engine's own SELECT of the rows. It is not checked, so it has no text of the caller.</param>
public sealed record BulkSource(string Sql)
{
    /// <summary>The name hides a table only from the text of a statement that has such rows.</summary>
    public const string Table = $"\"default\".{Name}";

    private const string Name = "_cairn_bulk_rows";

    /// <summary>An INSERT applies all its checks to the rows, but writes none of them.</summary>
    public bool IsTrial { get; init; }

    internal static bool IsNamedBy(TableReference reference) => reference is { Name: Name, IsTarget: false };
}
