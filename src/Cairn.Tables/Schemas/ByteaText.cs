using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cairn.Tables.Schemas;

/// <summary>Recognizes text such as \x4142, which is two bytes for PostgreSQL but three bytes for DuckDB.</summary>
public static partial class ByteaText
{
    internal const string Pattern = @"^\\x\s*[0-9a-fA-F]{2}[0-9a-fA-F\s]+$";

    public static bool IsAmbiguous(JsonElement value) => value.ValueKind == JsonValueKind.String && Hex().IsMatch(value.GetString()!);

    [GeneratedRegex(Pattern)]
    private static partial Regex Hex();
}
