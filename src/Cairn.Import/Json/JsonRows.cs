using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Cairn.Import.Grids;
using Cairn.Import.Text;
using Cairn.Tables;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Import.Json;

/// <summary>Turns the objects of a JSON file into rows. Their values keep the types that JSON gives them.</summary>
internal sealed partial class JsonRows(ImportOptions options, List<string> notes, bool isEncodingChecked)
{
    private const int MaxNames = 10_000;

    private readonly Dictionary<string, string> _cleaned = [];
    private readonly (byte[]? Raw, Role Role, bool IsExact)[] _lastKeys = new (byte[]?, Role, bool)[TableLimits.Columns + 2];
    private readonly JsonPrecision _precision = new(options, notes);
    private bool _hasNotedZone;

    private enum Role
    {
        Column,
        Id,
        Timestamp,
        Payload,
    }

    public static bool IsJson(TextFile file)
    {
        using StreamReader text = file.OpenReader();
        char[] head = new char[4096];
        return Beginning().IsMatch(head.AsSpan(0, text.ReadBlock(head)));
    }

    /// <summary>The text is known to be UTF-8. Its rest, if it has one, is checked row by row.</summary>
    public static ImportedRows Read(
        Stream json, ImportOptions options, List<string> notes, bool mayBeWrapped = true, Stream? rest = null) => new(
        [.. options.Types.Select(type => new ColumnDeclaration(type.Key, type.Value))],
        new JsonRows(options, notes, rest is null).ReadRowsAsync(new(json, rest), mayBeWrapped, linesBefore: 0, default));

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

    private static JsonMembers ReadMembers(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, JsonObjects.Lenient);
        JsonMembers members = new();
        reader.Read();
        members.TryRead(ref reader);
        return members;
    }

    private static string? ReadText(ReadOnlySpan<byte> value)
    {
        Utf8JsonReader reader = new(value);
        return value[0] is (byte)'"' or (byte)'n' && reader.Read() ? reader.GetString() : Encoding.UTF8.GetString(value);
    }

    /// <summary>The most common form, 2024-01-18T10:30:00Z with or without a fraction, needs no string.</summary>
    private static DateTimeOffset? FindUtc(ReadOnlySpan<byte> value)
    {
        Utf8JsonReader reader = new(value);
        return value is [.., >= (byte)'0' and <= (byte)'9', (byte)'Z', (byte)'"'] && reader.Read()
            && reader.TryGetDateTimeOffset(out DateTimeOffset time)
                ? time
                : null;
    }

    private async IAsyncEnumerable<(long Line, RowInput Row)> ReadRowsAsync(
        JsonObjects objects, bool mayBeWrapped, long linesBefore, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (options is { IsExact: true, TimeZone: not null })
        {
            throw TableException.Invalid("For an exact table, the option time_zone applies only to CSV and Excel. "
                + "Omit it, and give each time an offset.");
        }

        (long Line, ReadOnlyMemory<byte> Json)? next = await objects.ReadAsync(cancellationToken);
        if (mayBeWrapped && objects.IsTopLevel && next is var (line, whole) && FindList(whole.Span) is var (name, place)
            && !(options.IsExact && options.TableTypes.ContainsKey(ColumnName.Clean(name))))
        {
            byte[] first = whole.ToArray();
            next = await objects.ReadAsync(cancellationToken);
            notes.AddRange(
                next is null ? [$"The rows were read from the array {Problem.Show(name)}; the other fields were ignored."] : []);
            long before = line - 1 + first.AsSpan(..place.Start).Count((byte)'\n');
            await foreach ((long, RowInput) row in next is null
                ? ReadRowsAsync(new(new MemoryStream(first[place]), null), false, before, cancellationToken)
                : AsyncEnumerable.Repeat((line, Convert(first, ReadMembers(first), line)), 1))
            {
                yield return row;
            }
        }

        for (; next is var (number, text); next = await objects.ReadAsync(cancellationToken))
        {
            yield return (linesBefore + number, Convert(text, objects.Members, linesBefore + number));
        }

        // Rows in the form of the API have their columns one level down.
        HashSet<string> names = [.. _cleaned.Values];
        options.RequireColumns(names.Contains("payload") || names.Count is 0 or >= MaxNames ? [.. names, .. options.Types.Keys] : names);
    }

    /// <summary>Takes the id and the timestamp out of an object. One in the form of the API has the rest in its member payload.</summary>
    private RowInput Convert(ReadOnlyMemory<byte> text, JsonMembers members, long line)
    {
        (string? id, DateTimeOffset? time, bool hasPayload) = (null, null, false);
        ReadOnlySpan<byte> json = text.Span;
        if (!isEncodingChecked && !Utf8.IsValid(json))
        {
            throw Problem.At(line, "this is not valid utf-8 text. Save the file as UTF-8, or set the option encoding.");
        }

        try
        {
            _precision.Check(json, members);
            (int idPlace, int timePlace) = (-1, -1);
            for (int place = 0; place < members.Items.Length; place++)
            {
                (Role role, bool isExact) = ReadRole(json, members.Items[place], place);
                idPlace = role == Role.Id && (idPlace < 0 || (isExact && !IsExactAt(idPlace))) ? place : idPlace;
                timePlace = role == Role.Timestamp && (timePlace < 0 || (isExact && !IsExactAt(timePlace))) ? place : timePlace;
                hasPayload |= role == Role.Payload;
            }

            id = idPlace < 0 ? null : ReadText(members.Items[idPlace].ValueIn(json));
            ReadOnlySpan<byte> timeValue = timePlace < 0 ? [] : members.Items[timePlace].ValueIn(json);
            time = timePlace < 0 ? null : FindUtc(timeValue) ?? ReadTime(ReadText(timeValue), line);
            foreach (int place in (ReadOnlySpan<int>)[Math.Max(idPlace, timePlace), Math.Min(idPlace, timePlace)])
            {
                if (place >= 0)
                {
                    members.RemoveAt(place);
                }
            }

            if (hasPayload && !members.IsCut && members.Items is [var only]
                && only.ValueIn(json) is [(byte)'{', ..] payload)
            {
                _precision.Check(payload, ReadMembers(payload));
                return new RowInput(id, time, payload.ToArray());
            }
        }
        catch (InvalidOperationException failure)
        {
            throw Problem.At(line, $"a string is not valid. {failure.Message}");
        }

        return new RowInput(id, time, text) { Members = members };
    }

    /// <summary>Most rows have the keys of the row before, in the same order.</summary>
    /// <returns>Also whether the key is spelled as its column is, which makes it win over a similar one.</returns>
    private (Role Role, bool IsExact) ReadRole(ReadOnlySpan<byte> json, in JsonMember member, int place)
    {
        ref (byte[]? Raw, Role Role, bool IsExact) last = ref _lastKeys[place];
        if (!member.KeyIn(json).SequenceEqual(last.Raw))
        {
            string key = member.DecodeKey(json), name = Clean(key);
            Role role = name == options.IdColumn ? Role.Id
                : name == options.TimestampColumn ? Role.Timestamp
                : name == "payload" && !(options.IsExact && options.TableTypes.ContainsKey(name)) ? Role.Payload
                : Role.Column;
            last = (member.KeyIn(json).ToArray(), role, key == name);
        }

        return (last.Role, last.IsExact);
    }

    private bool IsExactAt(int place) => _lastKeys[place].IsExact;

    private string Clean(string key) =>
        _cleaned.TryGetValue(key, out string? name) ? name : _cleaned.Count < MaxNames
            ? _cleaned[key] = ColumnName.Clean(key)
            : ColumnName.Clean(key);

    private DateTimeOffset? ReadTime(string? text, long line)
    {
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        if (text.EndsWith('Z') && TimeText.TryParse(text, out DateTimeOffset exact))
        {
            return exact;
        }

        CellTime? time = CellValues.ReadTime(text.Trim(), options.IsDayFirst ?? true);
        if (time is { HasTime: true, Offset: null } && options.TimeZone is null && !_hasNotedZone)
        {
            _hasNotedZone = true;
            notes.Add(ImportOptions.UtcNote);
        }

        bool isCertain = time is { HasShortYear: false } && time == CellValues.ReadTime(text.Trim(), options.IsDayFirst ?? false);
        return (isCertain ? time?.In(options.TimeZone) : null) ?? throw Problem.At(line, $"the timestamp {Problem.Show(text)} is invalid "
            + "or ambiguous. Write it like 2024-01-18T10:30:00Z, set the option dates, or set the option timestamp_column to none.");
    }
}
