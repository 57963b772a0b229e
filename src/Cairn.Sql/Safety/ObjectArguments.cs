using System.Text.Json.Nodes;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Safety;

/// <summary>Validates the addresses and options with which a statement reads objects. All of them must be constants.</summary>
internal static class ObjectArguments
{
    private static readonly string[] CommonOptions = ["filename", "hive_partitioning", "union_by_name"];

    public static ObjectFormat? FindFormat(string function) => function switch
    {
        "read_parquet" or "parquet_scan" => ObjectFormat.Parquet,
        "read_csv" or "read_csv_auto" => ObjectFormat.Csv,
        "read_json" or "read_json_auto" or "read_ndjson" or "read_ndjson_auto" => ObjectFormat.Json,
        _ => null,
    };

    /// <summary>Chooses the format by the extension of the address.</summary>
    public static ObjectReference Read(string address)
    {
        string[] parts = CheckAddress(address).ToLowerInvariant().Split('.');
        ObjectOptions options = (parts is [.., var inner, "gz" or "zst"] ? inner : parts[^1]) switch
        {
            "parquet" => new(ObjectFormat.Parquet),
            "csv" or "tsv" => new(ObjectFormat.Csv),
            "json" => new(ObjectFormat.Json),
            "jsonl" or "ndjson" => new(ObjectFormat.Json) { HasTopLevelRows = true },
            _ => throw TableException.NotSupported(
                $"The extension of {address} does not name a supported format. "
                + "Use read_parquet, read_csv or read_json, or load the file with cairn sql import."),
        };
        return new ObjectReference([address], options);
    }

    public static ObjectReference Read(ObjectFormat format, JsonArray arguments)
    {
        JsonNode? first = arguments.FirstOrDefault();
        JsonNode?[] addresses = FindArguments(first, "list_value") ?? [first];
        ObjectOptions options = new(format);
        foreach (JsonNode? argument in arguments.Skip(1))
        {
            bool hasEqualsSign = $"{argument!["type"]}" == "COMPARE_EQUAL";
            string name = $"{(hasEqualsSign ? argument["left"]!["column_names"]?[0] : argument["alias"])}".ToLowerInvariant();
            if (!OptionsOf(format).Contains(name))
            {
                throw TableException.NotSupported(
                    $"The option '{name}' is not supported. Use {string.Join(", ", OptionsOf(format).Order())}, "
                    + "or load the file with cairn sql import.");
            }

            options = Apply(options, name, hasEqualsSign ? argument["right"]! : argument);
        }

        return new ObjectReference([.. addresses.Select(address => CheckAddress(ReadText(address)))], options);
    }

    public static int? ReadCount(JsonNode? node) => (int?)FindConstant(node, "INTEGER") is >= 0 and var count ? count : null;

    private static string[] OptionsOf(ObjectFormat format) => format switch
    {
        ObjectFormat.Csv =>
        [
            .. CommonOptions, "all_varchar", "columns", "dateformat", "decimal_separator", "delim", "header", "keep_totals", "nullstr",
            "sep", "skip", "timestampformat", "types",
        ],
        ObjectFormat.Json => [.. CommonOptions, "columns", "records", "types"],
        _ => CommonOptions,
    };

    private static ObjectOptions Apply(ObjectOptions options, string name, JsonNode value)
    {
        TableException Expected(string what) => TableException.Invalid(
            SqlCondition.InvalidParameterValue,
            $"The option {name} must be {what}.");
        bool Flag() => ReadFlag(value) ?? throw Expected("true or false");
        string Text() => ReadText(value) ?? throw Expected("a string constant");
        return name switch
        {
            "filename" => options with { HasFilename = Flag() },
            "hive_partitioning" => options with { HasPartitions = Flag() },
            "union_by_name" => Flag() ? options : throw Expected("true, because columns are always matched by name"),
            "all_varchar" => options with { IsAllText = Flag() },
            "header" => options with { HasHeader = Flag() },
            "keep_totals" => options with { KeepsTotals = Flag() },
            "records" => options with { HasTopLevelRows = Flag() },
            "skip" => options with { SkippedRows = ReadCount(value) ?? throw Expected("a number of rows") },
            "nullstr" => options with { NullText = Text() },
            "dateformat" => options with { DateFormat = Text() },
            "timestampformat" => options with { TimestampFormat = Text() },
            "decimal_separator" => Text() is "," or "." ? options with { HasDecimalComma = Text() == "," } : throw Expected("',' or '.'"),
            "delim" or "sep" => Text() switch
            {
                @"\t" => options with { Separator = '\t' },
                [not ('"' or '\r' or '\n') and var separator] => options with { Separator = separator },
                _ => throw Expected(@"one character, or '\t'"),
            },
            _ when options.Types.Count > 0 => throw TableException.Invalid(
                SqlCondition.InvalidParameterValue,
                "Set either the option columns or the option types."),
            _ => options with
            {
                Types = [.. (FindArguments(value, "struct_pack") ?? throw Expected("a struct like {'zip': 'VARCHAR'}")).Select(ReadColumn)],
                DeclaresColumns = name == "columns",
            },
        };
    }

    private static ResultColumn ReadColumn(JsonNode? field)
    {
        string name = $"{field!["alias"]}";
        return SqlTypes.Find(ReadText(field) ?? "") is { } type
            ? new ResultColumn(name, SqlText.Type(type))
            : throw TableException.NotSupported(
                $"The type of the column {name} must be a type that tables support, such as 'VARCHAR'.");
    }

    private static string CheckAddress(string? address) => address?.StartsWith(ObjectReference.Scheme, StringComparison.Ordinal) == true
        ? address
        : throw TableException.NotSupported(
            "SQL reads only tables, and objects of this store that are named by a constant such as "
            + "'s3://bucket/key'. Load other files with cairn sql import.");

    private static JsonNode?[]? FindArguments(JsonNode? node, string function) =>
        $"{node?["function_name"]}" == function && node!["children"] is JsonArray { Count: > 0 } children ? [.. children] : null;

    private static JsonNode? FindConstant(JsonNode? node, string type) =>
        $"{node?["class"]}" == "CONSTANT" && $"{node!["value"]!["type"]!["id"]}" == type ? node["value"]!["value"] : null;

    private static string? ReadText(JsonNode? node) => (string?)FindConstant(node, "VARCHAR");

    /// <summary>The parser represents true as a cast of 't'.</summary>
    private static bool? ReadFlag(JsonNode node) => (ReadText(node["child"] ?? node) ?? $"{ReadCount(node)}") switch
    {
        "t" or "true" or "1" => true,
        "f" or "false" or "0" => false,
        _ => null,
    };
}
