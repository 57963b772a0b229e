using System.Text;
using System.Text.Json;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Queries;

/// <summary>Makes the row that takes the place of another in an update.</summary>
internal static class RowMerge
{
    /// <param name="old">The row as a query gives it.</param>
    /// <param name="update">A row with a valid payload.</param>
    /// <param name="isPartial">Values that the payload does not name stay, also those in the column _rest.</param>
    /// <param name="names">Finds the columns of the payload's keys.</param>
    public static RowInput Apply(ReadOnlyMemory<byte> old, RowInput update, bool isPartial, KeyNames names)
    {
        using JsonDocument before = JsonDocument.Parse(old), payload = JsonDocument.Parse(update.Payload);
        DateTimeOffset time = update.Timestamp
            ?? (TimeText.TryParse(before.RootElement.GetProperty("timestamp").ToString(), out DateTimeOffset kept)
                ? kept
                : throw TableException.Invalid(
                    "The stored row's timestamp is outside the years 1 to 9999. Specify a new timestamp in the update."));
        if (!isPartial)
        {
            return update with { Timestamp = time };
        }

        OrderedDictionary<string, string> values = [];
        foreach (JsonProperty value in before.RootElement.EnumerateObject().Where(value => !FixedColumns.IsReserved(value.Name)))
        {
            values[ColumnName.Fold(value.Name)] = value.Value.GetRawText();
        }

        if (before.RootElement.TryGetProperty(FixedColumns.Rest, out JsonElement rest) && rest.GetString() is { } text)
        {
            using JsonDocument misfits = JsonDocument.Parse(text);
            foreach (JsonProperty value in misfits.RootElement.EnumerateObject()
                .Where(v => values.GetValueOrDefault(v.Name, "null") == "null"))
            {
                values[value.Name] = value.Value.GetRawText();
            }
        }

        JsonProperty[] given = [.. payload.RootElement.EnumerateObject()];
        foreach ((JsonProperty value, string name) in given.Zip(names.Resolve([.. given.Select(value => value.Name)])))
        {
            values[name] = value.Value.GetRawText();
        }

        string merged = string.Join(',', values.Select(pair => $"{JsonText.EncodeText(pair.Key)}:{pair.Value}"));
        return new RowInput(update.Id, time, Encoding.UTF8.GetBytes($"{{{merged}}}")) { HasColumnNames = true };
    }
}
