using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Cairn.Sql.Bulk;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;
using static System.Buffers.Binary.BinaryPrimitives;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Converts the fields of one column to the text that the engine would receive for a parameter.</summary>
/// <remarks>
/// Invariant: the fast paths never decide what is invalid. They only pass on the common spellings that the engine and
/// PostgreSQL read alike, without allocating memory. Every other field takes the path of a parameter.
/// </remarks>
internal sealed class CellReader
{
    /// <summary>No digits of this length overflow a float, or underflow it to zero.</summary>
    private const int MaxPlainLength = 32;

    // No number with this many characters is out of range.
    private const int SafeIntegerLength = 9;
    private const int SafeBigIntegerLength = 18;

    private const byte JsonbVersion = 1;

    private static readonly DateTime Epoch = new(2000, 1, 1);
    private static readonly SearchValues<byte> Digits = SearchValues.Create("0123456789"u8);

    private readonly string _engineType;
    private readonly PostgresType _type;
    private readonly Shape _shape;
    private readonly byte[] _text = new byte[2 * MaxPlainLength];

    public CellReader(Column column)
    {
        _engineType = SqlText.TypeOf(column);
        _type = PostgresType.Of(_engineType);
        _shape = _type.Name switch
        {
            "text" => Shape.Text,
            "bool" => Shape.Boolean,
            "int4" => Shape.Integer,
            "int8" => Shape.BigInteger,
            "float4" or "numeric" => Shape.Fraction,
            "float8" => Shape.Double,
            "date" => Shape.Date,
            "timestamp" => Shape.Timestamp,
            "timestamptz" => Shape.UtcTimestamp,
            _ => Shape.Other,
        };
    }

    private enum Shape
    {
        Other,
        Text,
        Boolean,
        Integer,
        BigInteger,
        Fraction,
        Double,
        Date,
        Timestamp,
        UtcTimestamp,
    }

    /// <summary>Returns the SQL that gives a cell the type of the column, or leaves that to the INSERT.</summary>
    /// <param name="cell">The name of the cell.</param>
    /// <param name="isUtc">Whether the session has the time zone UTC, in which this SQL runs.</param>
    public string Convert(string cell, bool isUtc) => _engineType switch
    {
        _ when _type == PostgresType.Numeric => cell,
        "TIMESTAMP WITH TIME ZONE" when !isUtc => cell,
        "TIMESTAMP WITH TIME ZONE[]" when !isUtc => Parameter.Convert("VARCHAR[]", cell),
        _ => Parameter.Convert(_engineType, cell),
    };

    public void AddText(ReadOnlySpan<byte> field, BulkRows rows)
    {
        if (IsPlain(field))
        {
            rows.Add(field);
        }
        else
        {
            rows.Add(Parameter.Normalize(_type, Encoding.UTF8.GetString(field)));
        }
    }

    public void AddBinary(ReadOnlySpan<byte> field, BulkRows rows)
    {
        if (_type == PostgresType.Json && field is [JsonbVersion, ..])
        {
            // The column was declared as jsonb. No JSON text begins with this byte.
            field = field[1..];
        }

        if (_shape == Shape.Text && Utf8.IsValid(field))
        {
            rows.Add(field);
        }
        else if (TryFormat(field, out int length))
        {
            rows.Add(_text.AsSpan(0, length));
        }
        else
        {
            rows.Add(Parameter.Normalize(_type, BinaryValues.Decode(_type, new FieldReader(field.ToArray()))));
        }
    }

    private static bool IsDigits(ReadOnlySpan<byte> text) => !text.IsEmpty && !text.ContainsAnyExcept(Digits);

    /// <summary>In the pattern, a digit stands for any digit up to that one.</summary>
    private static bool Matches(ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern)
    {
        bool isMatch = text.Length == pattern.Length;
        for (int index = 0; isMatch && index < text.Length; index++)
        {
            isMatch = char.IsAsciiDigit((char)pattern[index])
                ? text[index] >= '0' && text[index] <= pattern[index]
                : text[index] == pattern[index];
        }

        return isMatch;
    }

    private static ReadOnlySpan<byte> WithoutSign(ReadOnlySpan<byte> text) =>
        text.StartsWith((byte)'-') ? text[1..] : text;

    private static bool IsFraction(ReadOnlySpan<byte> text) => text.IndexOf((byte)'.') is >= 0 and var point
        ? IsDigits(text[..point]) && IsDigits(text[(point + 1)..])
        : IsDigits(text);

    private static bool IsPlainDate(ReadOnlySpan<byte> text)
    {
        if (!Matches(text, "9999-19-39"u8))
        {
            return false;
        }

        int year = (100 * ReadPair(text, 0)) + ReadPair(text, 2), month = ReadPair(text, 5), day = ReadPair(text, 8);
        return year > 0 && month is >= 1 and <= 12 && day > 0 && day <= DateTime.DaysInMonth(year, month);
    }

    private static int ReadPair(ReadOnlySpan<byte> digits, int start) =>
        (10 * (digits[start] - '0')) + digits[start + 1] - '0';

    private static bool IsPlainTimestamp(ReadOnlySpan<byte> text)
    {
        const int DateLength = 10, SecondsLength = 19;
        ReadOnlySpan<byte> time = " 29:59:59.999999"u8;
        return text.Length >= SecondsLength && text.Length != SecondsLength + 1
            && text.Length <= DateLength + time.Length
            && IsPlainDate(text[..DateLength]) && Matches(text[DateLength..], time[..(text.Length - DateLength)])
            && ReadPair(text, DateLength + 1) < 24;
    }

    private bool IsPlain(ReadOnlySpan<byte> text) => _shape switch
    {
        Shape.Text => true,
        Shape.Boolean => text is [(byte)'t' or (byte)'f'],
        Shape.Integer => text.Length <= SafeIntegerLength && IsDigits(WithoutSign(text)),
        Shape.BigInteger => text.Length <= SafeBigIntegerLength && IsDigits(WithoutSign(text)),
        Shape.Fraction or Shape.Double => text.Length <= MaxPlainLength && IsFraction(WithoutSign(text)),
        Shape.Date => IsPlainDate(text),
        Shape.Timestamp => IsPlainTimestamp(text),
        Shape.UtcTimestamp => (text.EndsWith("+00"u8) && IsPlainTimestamp(text[..^3]))
            || (text.EndsWith("+00:00"u8) && IsPlainTimestamp(text[..^6])),
        _ => false,
    };

    private bool TryFormat(ReadOnlySpan<byte> field, out int length)
    {
        length = 0;
        return (_shape, field.Length) switch
        {
            (Shape.Boolean, 1) => TryWrite(field[0] == 0 ? 'f' : 't', out length),

            // A column that was declared as smallint is an integer, but the client may not know that.
            (Shape.Integer, sizeof(short)) => TryWrite(ReadInt16BigEndian(field), out length),
            (Shape.Integer, sizeof(int)) => TryWrite(ReadInt32BigEndian(field), out length),
            (Shape.BigInteger, sizeof(long)) => TryWrite(ReadInt64BigEndian(field), out length),
            (Shape.Double, sizeof(double)) => TryWrite(ReadDoubleBigEndian(field), out length),
            (Shape.Timestamp or Shape.UtcTimestamp, sizeof(long)) =>
                TryFormatTime(ReadInt64BigEndian(field), out length),
            _ => false,
        };
    }

    private bool TryWrite<T>(T value, out int length)
        where T : IUtf8SpanFormattable => value.TryFormat(_text, out length, default, InvariantCulture);

    private bool TryFormatTime(long microseconds, out int length)
    {
        const long MaxMicroseconds = 300_000 * TimeSpan.MicrosecondsPerDay;
        length = 0;
        if (microseconds is < -MaxMicroseconds or > MaxMicroseconds)
        {
            return false;
        }

        // The round-trip format is the fastest. Its seventh decimal is always 0 here.
        DateTime time = Epoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond);
        return Utf8.TryWrite(
            _text, InvariantCulture, $"{time:O}{(_shape == Shape.UtcTimestamp ? "+00" : "")}", out length);
    }
}
