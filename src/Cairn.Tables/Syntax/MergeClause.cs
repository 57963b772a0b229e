using Cairn.Tables.Engine;

namespace Cairn.Tables.Syntax;

/// <summary>One WHEN clause of a MERGE.</summary>
/// <param name="Match">The rows that the clause applies to.</param>
/// <param name="Condition">The expression after AND, if any.</param>
/// <param name="Action">Insert, Update or Delete. Null means DO NOTHING.</param>
internal sealed record MergeClause(MergeMatch Match, string? Condition, ChangeKind? Action)
{
    /// <summary>Null if an INSERT lists no columns.</summary>
    public IReadOnlyList<string>? Columns { get; init; } = [];

    public IReadOnlyList<string> Values { get; init; } = [];
}
