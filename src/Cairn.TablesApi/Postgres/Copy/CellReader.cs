using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Cairn.Sql.Bulk;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;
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

    private const byte JsonbVersion = 1;

    private static readonly DateTime Epoch = new(2000, 1, 1);
    private static readonly SearchValues<byte> Digits = SearchValues.Create("0123456789"u8);

    private readonly string _engineType;
    private readonly PostgresType _type;
    private readonly Shape _shape;
    private readonly byte[] _text = new byte[2 * MaxPlainLength];

    public CellReader(Column column)
    {
        _engineType = SqlText.Type(column.Type);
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

    /// <summary>Returns the SQL that gives a cell the type of the column.</summary>
    public string Convert(string cell) => _type == PostgresType.Numeric ? cell : Parameter.Convert(_engineType, cell);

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
        if (_shape == Shape.Text && Utf8.IsValid(field))
        {
            AddText(field, rows);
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

    private static bool IsPlainNumber(ReadOnlySpan<byte> text, bool allowsFraction)
    {
        text = text.StartsWith((byte)'-') ? text[1..] : text;
        int point = allowsFraction ? text.IndexOf((byte)'.') : -1;
        return text.Length <= MaxPlainLength
            && (point < 0 ? IsDigits(text) : IsDigits(text[..point]) && IsDigits(text[(point + 1)..]));
    }

    private static bool IsPlainDate(ReadOnlySpan<byte> text) => Matches(text, "2999-19-39"u8) && text[0] != '0';

    private static bool IsPlainTimestamp(ReadOnlySpan<byte> text)
    {
        const int DateLength = 10, SecondsLength = 19;
        ReadOnlySpan<byte> time = " 29:59:59.999999"u8;
        return text.Length >= SecondsLength && text.Length != SecondsLength + 1 && text.Length <= DateLength + time.Length
            && IsPlainDate(text[..DateLength]) && Matches(text[DateLength..], time[..(text.Length - DateLength)])
            && text[DateLength..] is not [_, (byte)'2', > (byte)'3', ..];
    }

    private bool IsPlain(ReadOnlySpan<byte> text) => _shape switch
    {
        Shape.Text => !text.Contains((byte)0),
        Shape.Boolean => text is [(byte)'t' or (byte)'f'],
        Shape.Integer or Shape.BigInteger => IsPlainNumber(text, allowsFraction: false),
        Shape.Fraction or Shape.Double => IsPlainNumber(text, allowsFraction: true),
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
            (Shape.Boolean, 1) => Utf8.TryWrite(_text, $"{(field[0] == 0 ? 'f' : 't')}", out length),

            // A column that was declared as smallint is an integer, but the client may not know that.
            (Shape.Integer, sizeof(short)) => BinaryPrimitives.ReadInt16BigEndian(field).TryFormat(_text, out length, default, InvariantCulture),
            (Shape.Integer, sizeof(int)) => BinaryPrimitives.ReadInt32BigEndian(field).TryFormat(_text, out length, default, InvariantCulture),
            (Shape.BigInteger, sizeof(long)) => BinaryPrimitives.ReadInt64BigEndian(field).TryFormat(_text, out length, default, InvariantCulture),
            (Shape.Double, sizeof(double)) => BinaryPrimitives.ReadDoubleBigEndian(field).TryFormat(_text, out length, default, InvariantCulture),
            (Shape.Timestamp or Shape.UtcTimestamp, sizeof(long)) => TryFormatTime(BinaryPrimitives.ReadInt64BigEndian(field), out length),
            _ => false,
        };
    }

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
        return Utf8.TryWrite(_text, InvariantCulture, $"{time:O}{(_shape == Shape.UtcTimestamp ? "+00" : "")}", out length);
    }
}
