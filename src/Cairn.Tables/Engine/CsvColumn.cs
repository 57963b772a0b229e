namespace Cairn.Tables.Engine;

/// <param name="Name">The name in the header.</param>
/// <param name="Type">The SQL type.</param>
/// <param name="HasDecimalComma">Its numbers have a decimal comma.</param>
/// <param name="IsPadded">Spaces around its values are not part of them.</param>
public sealed record CsvColumn(string Name, string Type, bool HasDecimalComma, bool IsPadded);
