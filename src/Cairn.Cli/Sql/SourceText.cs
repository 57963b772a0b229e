using System.Text.Json;
using Cairn.Cli.Output;

namespace Cairn.Cli.Sql;

/// <summary>Formats the status of sources. Every value is escaped, because an error can quote a broker.</summary>
internal static class SourceText
{
    /// <summary>Writes the response to a new source or a dry run.</summary>
    public static void WriteAdded(JsonElement response, TextWriter output)
    {
        output.WriteLine(Format(response, "message"));
        if (response.TryGetProperty("preview", out JsonElement preview) && preview.GetProperty("rows").GetArrayLength() > 0)
        {
            output.WriteLine();
            WritePreview(preview, output);
        }

        foreach (JsonElement warning in response.TryGetProperty("warnings", out JsonElement all) ? all.EnumerateArray().ToArray() : [])
        {
            output.WriteLine($"Warning: {SafeText.Of($"{warning}")}");
        }
    }

    public static void WriteList(JsonElement response, TextWriter output)
    {
        JsonElement sources = response.GetProperty("sources");
        if (sources.GetArrayLength() == 0)
        {
            output.WriteLine("There are no sources. Create one with 'cairn sql source add'.");
            return;
        }

        WriteTable(sources, ["name", "state", "topic", "table", "lag", "rows", "rejected"], output);
        foreach (JsonElement source in sources.EnumerateArray())
        {
            foreach (string problem in new[] { Find(source, "error"), DescribeMisfits(source), Find(source, "warning") }.OfType<string>())
            {
                output.WriteLine();
                output.WriteLine($"{Format(source, "name")}: {problem}");
            }
        }
    }

    public static void WriteStatus(JsonElement source, TextWriter output)
    {
        output.WriteLine($"Source:    {Format(source, "name")}");
        output.WriteLine($"State:     {Format(source, "state")}");
        WriteIfPresent("Error:    ", Find(source, "error"));
        WriteIfPresent("Warning:  ", Find(source, "warning"));
        string rejected = Format(source, "rejected");
        string location = rejected == "0" ? "" : $", in the table {Format(source, "rejected_table")}";
        output.WriteLine($"Brokers:   {Format(source, "brokers")}");
        output.WriteLine($"Topic:     {Format(source, "topic")}");
        output.WriteLine($"Table:     {Format(source, "table")}");
        WriteIfPresent("Mapping:  ", source.TryGetProperty("mapping", out JsonElement mapping) ? DescribeMapping(mapping) : null);
        output.WriteLine($"Lag:       {Format(source, "lag")}");
        output.WriteLine($"Rows:      {Format(source, "rows")}");
        output.WriteLine($"Rejected:  {rejected}{location}");
        WriteIfPresent("Warning:  ", DescribeMisfits(source));
        JsonElement partitions = source.GetProperty("partitions");
        if (partitions.GetArrayLength() > 0)
        {
            output.WriteLine();
            WriteTable(partitions, ["partition", "node", "offset", "lag"], output);
        }

        void WriteIfPresent(string label, string? text) => output.Write(text is null ? "" : $"{label} {text}{output.NewLine}");
    }

    private static string? DescribeMisfits(JsonElement source) => Find(source, "misfit_example") is { } example
        ? $"{Format(source, "misfits")} of the rows have a value in _rest. {example}"
        : null;

    private static string DescribeMapping(JsonElement mapping) => SafeText.Of(string.Join(' ', mapping.EnumerateObject().SelectMany(
        IEnumerable<string> (option) => option.Value.ValueKind switch
        {
            JsonValueKind.False => [],
            JsonValueKind.True => [$"--{option.Name}"],
            JsonValueKind.Array => option.Value.EnumerateArray().Select(item => $"--{option.Name} {item}"),
            _ => [$"--{option.Name} {option.Value}"],
        })));

    private static void WritePreview(JsonElement preview, TextWriter output)
    {
        JsonElement[] columns = [.. preview.GetProperty("columns").EnumerateArray()];
        JsonElement[] rows = [.. preview.GetProperty("rows").EnumerateArray()];
        TextTable table = new(["MESSAGE", "ACTION", .. columns.Select(column => Format(column, "name"))]);
        table.Add(["", "", .. columns.Select(column => Format(column, "type"))]);
        foreach (JsonElement row in rows)
        {
            string[] values = [.. row.GetProperty("values").EnumerateArray().Select(value => SafeText.Of($"{value}"))];
            table.Add([Place(row), Format(row, "action"), .. columns.Select((_, index) => values.ElementAtOrDefault(index) ?? "")]);
        }

        table.Write(output);
        output.WriteLine();
        foreach (JsonElement row in rows.Where(row => row.TryGetProperty("note", out _)))
        {
            output.WriteLine($"{Place(row)}: {Format(row, "note")}");
        }

        static string Place(JsonElement row) => $"{Format(row, "partition")}/{Format(row, "offset")}";
    }

    private static void WriteTable(JsonElement items, string[] fields, TextWriter output)
    {
        TextTable table = new([.. fields.Select(field => field.ToUpperInvariant())]);
        foreach (JsonElement item in items.EnumerateArray())
        {
            table.Add([.. fields.Select(field => Format(item, field))]);
        }

        table.Write(output);
    }

    private static string? Find(JsonElement item, string field) =>
        item.TryGetProperty(field, out JsonElement value) ? SafeText.Of(value.ToString()) : null;

    private static string Format(JsonElement item, string field) => Find(item, field) ?? (field == "node" ? "none" : "unknown");
}
