namespace Cairn.Sql.ObjectQueries;

/// <summary>The SELECT over the objects of a scan.</summary>
/// <param name="Sql">The text of the SELECT.</param>
/// <param name="Warnings">They describe data of the objects that the SELECT does not return.</param>
internal sealed record ObjectSelect(string Sql, IReadOnlyList<string> Warnings);
