using System.Text.Json;
using Cairn.Cli.Output;

namespace Cairn.Cli.Sql;

/// <summary>Formats the status of sources. Every value is escaped, because an error can quote a broker.</summary>
internal static class SourceText
{
    public static void WriteList(JsonElement response, TextWriter output)
    {
        JsonElement sources = response.GetProperty("sources");
        if (sources.GetArrayLength() == 0)
        {
            output.WriteLine("There are no sources. Create one with 'cairn sql source add'.");
            return;
        }

        WriteTable(sources, ["name", "state", "topic", "table", "lag", "rows", "rejected"], output);
        foreach (JsonElement source in sources.EnumerateArray().Where(HasError))
        {
            output.WriteLine();
            output.WriteLine($"{Format(source, "name")}: {Format(source, "error")}");
        }
    }

    public static void WriteStatus(JsonElement source, TextWriter output)
    {
        output.WriteLine($"Source:    {Format(source, "name")}");
        output.WriteLine($"State:     {Format(source, "state")}");
        if (HasError(source))
        {
            output.WriteLine($"Error:     {Format(source, "error")}");
        }

        string rejected = Format(source, "rejected");
        string location = rejected == "0" ? "" : $", in the table {Format(source, "rejected_table")}";
        output.WriteLine($"Brokers:   {Format(source, "brokers")}");
        output.WriteLine($"Topic:     {Format(source, "topic")}");
        output.WriteLine($"Table:     {Format(source, "table")}");
        output.WriteLine($"Lag:       {Format(source, "lag")}");
        output.WriteLine($"Rows:      {Format(source, "rows")}");
        output.WriteLine($"Rejected:  {rejected}{location}");
        JsonElement partitions = source.GetProperty("partitions");
        if (partitions.GetArrayLength() > 0)
        {
            output.WriteLine();
            WriteTable(partitions, ["partition", "node", "offset", "lag"], output);
        }
    }

    private static bool HasError(JsonElement source) => source.TryGetProperty("error", out _);

    private static void WriteTable(JsonElement items, string[] fields, TextWriter output)
    {
        TextTable table = new([.. fields.Select(field => field.ToUpperInvariant())]);
        foreach (JsonElement item in items.EnumerateArray())
        {
            table.Add([.. fields.Select(field => Format(item, field))]);
        }

        table.Write(output);
    }

    private static string Format(JsonElement item, string field)
    {
        if (item.TryGetProperty(field, out JsonElement value))
        {
            return SafeText.Of(value.ToString());
        }

        return field == "node" ? "none" : "unknown";
    }
}
