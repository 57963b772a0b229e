namespace Cairn.Tables.Engine;

/// <summary>Detects how to read CSV objects, by the rules that apply to imported files.</summary>
/// <exception cref="TableException">Invalid: an object is ambiguous, or only an import can read it.</exception>
public delegate Task<CsvLayout> CsvDetector(IAsyncEnumerable<CsvSample> samples, ObjectOptions options);

/// <param name="Dialects">One for each object, or null for an object without text. Equal dialects are the same instance.</param>
/// <param name="Columns">The columns of all objects, by name in any case.</param>
/// <param name="NullWords">In upper case. They mean NULL in a column that is not text.</param>
public sealed record CsvLayout(
    IReadOnlyList<CsvDialect?> Dialects, IReadOnlyDictionary<string, CsvColumn> Columns, IReadOnlyList<string> NullWords);
