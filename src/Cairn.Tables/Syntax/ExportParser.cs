using System.Text.RegularExpressions;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Syntax;

/// <summary>Parses the COPY that writes an object.</summary>
internal static partial class ExportParser
{
    /// <summary>Reads what follows the word COPY.</summary>
    public static ObjectExport Read(SqlReader reader)
    {
        reader.Usage = "COPY (query) TO 's3://bucket/key' [(FORMAT parquet | csv | jsonl)]";
        string query = reader.IsAtGroup ? reader.ReadWord()[1..^1] : ReadTable(reader);
        if (!reader.TryRead("to") || Address().Match(reader.Peek()) is not { Success: true } address)
        {
            throw TableException.NotSupported(
                $"Use {reader.Usage}. STDIN and STDOUT work only on the PostgreSQL port.");
        }

        reader.ReadWord();
        string key = address.Groups["key"].Value.Replace("''", "'", StringComparison.Ordinal);
        reader.TryRead("with");
        List<(string Name, string Value)> options = reader.IsAtEnd ? [] : reader.ReadGroup(ReadOption);
        return new ObjectExport(query, address.Groups["bucket"].Value, key, ChooseFormat(key, options));
    }

    private static string ReadTable(SqlReader reader)
    {
        string table = SqlText.Table(reader.ReadTableName());
        string columns = reader.IsAtGroup ? SqlText.List(reader.ReadGroup(list => SqlText.Name(list.ReadName()))) : "*";
        return $"SELECT {columns} FROM {table}";
    }

    private static (string Name, string Value) ReadOption(SqlReader reader)
    {
        string name = reader.ReadName().ToLowerInvariant();
        return (name, reader.IsAtEnd || reader.IsAt(",") ? "true" : reader.ReadWord().Trim('\'').ToLowerInvariant());
    }

    private static ResultFormat ChooseFormat(string key, List<(string Name, string Value)> options)
    {
        string extension = Path.GetExtension(key).TrimStart('.').ToLowerInvariant();
        int index = options.FindIndex(option => option.Name == "format");
        ResultFormat format = (index < 0 ? extension : options[index].Value) switch
        {
            "parquet" => ResultFormat.Parquet,
            "csv" => ResultFormat.Csv,
            "json" or "jsonl" or "ndjson" => ResultFormat.JsonLines,
            _ => throw TableException.NotSupported(
                "The format must be parquet, csv or jsonl. Use it as the extension of the key, or add (FORMAT name)."),
        };
        if (extension is "gz" or "zst")
        {
            throw TableException.NotSupported(
                "COPY does not compress objects. Use another extension, or write Parquet.");
        }

        bool IsSupported((string Name, string Value) option, int place) =>
            place == index || (format == ResultFormat.Csv && option is ("header", "true" or "on" or "1"));
        if (options.Where(IsSupported).Count() < options.Count)
        {
            throw TableException.NotSupported(
                "A COPY to an object has only the option FORMAT, and CSV always has a header. Omit the other options.");
        }

        return format;
    }

    [GeneratedRegex(@"^'s3://(?<bucket>[a-z0-9.-]{3,63})/(?<key>[^\0]+)'\z")]
    private static partial Regex Address();
}
