using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Import.Grids;
using Cairn.Import.Text;
using Cairn.Tables.Schemas;
using Cairn.Tables.Writing;

namespace Cairn.Import.Json;

/// <summary>Turns the objects of a JSON file into rows. Their values keep the types that JSON gives them.</summary>
internal sealed partial class JsonRows(ImportOptions options, List<string> notes)
{
    private const int MaxNames = 10_000;

    private readonly ArrayBufferWriter<byte> _payload = new();
    private readonly Dictionary<string, string> _cleaned = [];
    private bool _hasNotedZone;

    public static bool IsJson(TextFile file)
    {
        using StreamReader text = file.OpenReader();
        char[] head = new char[4096];
        return Beginning().IsMatch(head.AsSpan(0, text.ReadBlock(head)));
    }

    public static ImportedRows Read(Stream json, ImportOptions options, List<string> notes, bool mayBeWrapped = true) => new(
        [.. options.Types.Select(type => new ColumnDeclaration(type.Key, type.Value))],
        new JsonRows(options, notes).ReadRows(json, mayBeWrapped, linesBefore: 0));

    [GeneratedRegex(@"^(?>\s+|//[^\n]*|/\*.*?\*/)*(\{|\[\s*([\[{\]/""0-9]|\z))", RegexOptions.Singleline)]
    private static partial Regex Beginning();

    /// <summary>The only member of an object that is a list of objects, as in the answers of many services.</summary>
    private static (string Name, Range Place)? FindList(ReadOnlySpan<byte> json)
    {
        List<(string, Range)> lists = [];
        Utf8JsonReader reader = new(json, JsonObjects.Lenient);
        for (reader.Read(); reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            string name = Encoding.UTF8.GetString(reader.ValueSpan);
            reader.Read();
            Utf8JsonReader first = reader;
            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            bool isList = first.TokenType == JsonTokenType.StartArray && first.Read() && first.TokenType == JsonTokenType.StartObject;
            lists.AddRange(isList ? [(name, start..(int)reader.BytesConsumed)] : []);
        }

        return lists is [var only] ? only : null;
    }

    private IEnumerable<(long Line, RowInput Row)> ReadRows(Stream json, bool mayBeWrapped, long linesBefore)
    {
        JsonObjects objects = new(json);
        (long Line, ReadOnlyMemory<byte> Json)? next = objects.Read();
        if (mayBeWrapped && objects.IsTopLevel && next is var (line, whole) && FindList(whole.Span) is var (name, place))
        {
            byte[] first = whole.ToArray();
            next = objects.Read();
            notes.AddRange(
                next is null ? [$"The rows are those of the list {Problem.Show(name)}; what stands beside it was left out."] : []);
            foreach ((long, RowInput) row in next is null
                ? ReadRows(new MemoryStream(first[place]), false, line - 1 + first.AsSpan(..place.Start).Count((byte)'\n'))
                : [(line, Convert(first, line))])
            {
                yield return row;
            }
        }

        for (; next is var (number, text); next = objects.Read())
        {
            yield return (linesBefore + number, Convert(text.Span, linesBefore + number));
        }
    }

    /// <summary>Takes the id and the timestamp out of an object. One in the form of the API has the rest in its member payload.</summary>
    private RowInput Convert(ReadOnlySpan<byte> json, long line)
    {
        (RowInput row, Range? inner, int members) = (default, null, 0);
        _payload.ResetWrittenCount();
        _payload.Write("{"u8);
        Utf8JsonReader reader = new(json, JsonObjects.Lenient);
        try
        {
            for (reader.Read(); reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
            {
                (int start, string name) = ((int)reader.TokenStartIndex, Clean(reader.GetString()!));
                reader.Read();
                (int valueStart, JsonTokenType kind) = ((int)reader.TokenStartIndex, reader.TokenType);
                reader.Skip();
                Range value = valueStart..(int)reader.BytesConsumed;
                if ((name == options.IdColumn && row.Id is null) || (name == options.TimestampColumn && row.Timestamp is null))
                {
                    string? text = kind is JsonTokenType.String or JsonTokenType.Null
                        ? reader.GetString()
                        : Encoding.UTF8.GetString(json[value]);
                    row = name == options.IdColumn ? row with { Id = text } : row with { Timestamp = ReadTime(text, line) };
                    continue;
                }

                inner = name == "payload" && kind == JsonTokenType.StartObject ? value : inner;
                _payload.Write(members++ == 0 ? [] : ","u8);
                _payload.Write(json[start..value.End]);
            }
        }
        catch (InvalidOperationException failure)
        {
            throw Problem.At(line, $"a text is not valid. {failure.Message}");
        }

        _payload.Write("}"u8);
        return row with { Payload = members == 1 && inner is { } payload ? json[payload].ToArray() : _payload.WrittenMemory };
    }

    private string Clean(string key) =>
        _cleaned.TryGetValue(key, out string? name) ? name : _cleaned.Count < MaxNames
            ? _cleaned[key] = ColumnName.Clean(key)
            : ColumnName.Clean(key);

    private DateTimeOffset? ReadTime(string? text, long line)
    {
        if (string.IsNullOrEmpty(text) || (text.EndsWith('Z') && TimeText.TryParse(text, out _)))
        {
            return TimeText.TryParse(text ?? "", out DateTimeOffset exact) ? exact : null;
        }

        CellTime? time = CellValues.ReadTime(text.Trim(), options.IsDayFirst ?? true);
        if (time is { HasTime: true, Offset: null } && options.TimeZone is null && !_hasNotedZone)
        {
            _hasNotedZone = true;
            notes.Add("Timestamps without a zone were read as UTC; see the option time_zone.");
        }

        bool isCertain = time is { HasShortYear: false } && time == CellValues.ReadTime(text.Trim(), options.IsDayFirst ?? false);
        return (isCertain ? time?.In(options.TimeZone) : null) ?? throw Problem.At(line, $"the timestamp {Problem.Show(text)} is not one "
            + "certain time. Write it as 2024-01-18T10:30:00Z, or set the option dates, or the option timestamp_column to none.");
    }
}
