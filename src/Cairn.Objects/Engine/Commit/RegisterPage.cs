namespace Cairn.Objects.Engine.Commit;

/// <summary>A page of resolved registers.</summary>
/// <param name="Rows">
/// The rows in key order. There is at least one unless IsEnd is set, so the next page has a name to start after.
/// </param>
/// <param name="IsEnd">Nothing follows the last row.</param>
internal sealed record RegisterPage(IReadOnlyList<RegisterRow> Rows, bool IsEnd);
