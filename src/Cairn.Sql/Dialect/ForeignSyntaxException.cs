namespace Cairn.Sql.Dialect;

/// <summary>Ends the translation of a statement that uses syntax which only DuckDB has.</summary>
/// <param name="feature">The name of that syntax.</param>
internal sealed class ForeignSyntaxException(string feature) : Exception(feature);
