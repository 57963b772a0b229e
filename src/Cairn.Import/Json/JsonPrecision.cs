using System.Text;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Import.Json;

/// <summary>Warns once for each column in which a value of a JSON row loses digits.</summary>
internal sealed class JsonPrecision(ImportOptions options, List<string> notes)
{
    // A file can have any number of keys.
    private const int MaxNotes = 100;

    // A longer number can be too small for its type, however few significant digits it has.
    private const int UsualLength = 36;

    // No supported spelling of a time is longer.
    private const int MaxTimeLength = 64;

    private readonly HashSet<string> _noted = [];
    private readonly int _safeDigits = PrecisionNotes.SafeDigits(
        options.Types.Values.Concat(options.TableTypes.Values).Contains("float") ? "float" : "double");

    public void Check(ReadOnlySpan<byte> json, JsonMembers members)
    {
        foreach (ref readonly JsonMember member in members.Items)
        {
            ReadOnlySpan<byte> value = member.ValueIn(json);
            if (IsLongNumber(value))
            {
                CheckNumber(NameOf(json, member), Encoding.UTF8.GetString(value));
            }
            else if (IsLongTime(value))
            {
                CheckTime(NameOf(json, member), Encoding.UTF8.GetString(value));
            }
        }
    }

    /// <summary>Recognizes seven digits after a point or comma, without decoding the text.</summary>
    private static bool IsLongTime(ReadOnlySpan<byte> value) => value.Length <= MaxTimeLength
        && value[0] == '"' && value.LastIndexOfAny(".,"u8) is > 0 and var point && point + 8 < value.Length
        && !value.Slice(point + 1, 7).ContainsAnyExceptInRange((byte)'0', (byte)'9');

    private static string NameOf(ReadOnlySpan<byte> json, in JsonMember member) =>
        ColumnName.Clean(member.DecodeKey(json));

    /// <summary>The sign and the leading zeros do not count, so that ordinary doubles need no further check.</summary>
    private bool IsLongNumber(ReadOnlySpan<byte> value) => value[0] is (byte)'-' or (>= (byte)'0' and <= (byte)'9')
        && (value.ContainsAny("eE"u8) || value.Length > UsualLength || CountDigits(value) > _safeDigits);

    private static int CountDigits(ReadOnlySpan<byte> number)
    {
        ReadOnlySpan<byte> digits = number.TrimStart("-0."u8);
        return digits.Length - digits.Count((byte)'.');
    }

    private void CheckNumber(string column, string json)
    {
        // A new column becomes double only for fractions, and an integer that a double would round goes to _rest.
        bool isFraction = json.AsSpan().ContainsAny(".eE");
        string? type = column == options.IdColumn ? null : options.FindType(column) ?? "double";
        if ((type == "float" || (type == "double" && isFraction)) && PrecisionNotes.IsRounded(json, type))
        {
            Note(PrecisionNotes.DescribeRounding(column, type));
        }
    }

    private void CheckTime(string column, string json)
    {
        bool isTime = column == options.TimestampColumn || options.FindType(column) is "timestamp" or "timestamptz";
        if (isTime && PrecisionNotes.HasNanoseconds(json))
        {
            Note(PrecisionNotes.DescribeCutTimes(column));
        }
    }

    private void Note(string note)
    {
        if (_noted.Count < MaxNotes && _noted.Add(note) && !notes.Contains(note))
        {
            notes.Add(note);
        }
    }
}
