using System.Text.Json;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>Converts the cells of the engine's JSON results to PostgreSQL's text format. Numbers keep all their digits.</summary>
internal static class TextValues
{
    /// <exception cref="FormatException">The value is a date or a timestamp outside the years 1 to 9999.</exception>
    public static string? Format(PostgresType type, JsonElement cell)
    {
        if (cell.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        if (type.Element is { } element)
        {
            // A list that contains NaN or Infinity is not valid JSON, so it arrives as a string.
            return cell.ValueKind == JsonValueKind.String
                ? ArrayText.Format(ArrayText.Parse($"{{{cell.GetString()![1..^1]}}}"))
                : ArrayText.Format(cell.EnumerateArray().Select(item => Format(element, item)));
        }

        return type.Name switch
        {
            "bool" => cell.GetBoolean() ? "t" : "f",
            "bytea" => FormatBytes(cell.GetBytesFromBase64()),
            "json" => cell.GetRawText(),
            "date" or "timestamp" or "timestamptz" => FormatTime(cell.GetString()!),
            "interval" => cell.GetString()!.Replace("month", "mon"),
            _ => cell.ToString(),
        };
    }

    public static string FormatBytes(ReadOnlySpan<byte> bytes) => $"\\x{Convert.ToHexStringLower(bytes)}";

    private static string FormatTime(string text)
    {
        if (text is "infinity" or "-infinity")
        {
            return text;
        }

        bool isInRange = text is [not '-', _, _, _, '-', ..] and not ['0', '0', '0', '0', ..] && !text.Contains('(');
        return isInRange ? text.Replace('T', ' ').Replace("Z", "+00") : throw new FormatException();
    }
}
