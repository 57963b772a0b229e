using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Finds the ends of the most common JSON values faster than Utf8JsonReader does.</summary>
/// <remarks>
/// Invariant: it accepts only what that reader accepts. For all else, valid or not, it returns 0. The caller checks what follows a value.
/// </remarks>
internal static class JsonScanner
{
    // A double holds every whole number of so many digits.
    private const int ExactDigits = 15;

    /// <summary>The first place from this one on that is no space. Line breaks are rare within a row, and left to the reader.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SkipSpaces(ReadOnlySpan<byte> json, int place)
    {
        while (At(json, place) == ' ')
        {
            place++;
        }

        return place;
    }

    /// <summary>The byte at a place; 0 behind the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static byte At(ReadOnlySpan<byte> json, int place) => (uint)place < (uint)json.Length ? json[place] : (byte)0;

    /// <summary>The end of a text without escapes, of a short number without an exponent, or of true, false or null.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static (int End, ValueKinds Kind) ScanValue(ReadOnlySpan<byte> json, int start) => At(json, start) switch
    {
        (byte)'"' => (ScanText(json, start), ValueKinds.Text),
        (byte)'t' => (json[start..].StartsWith("true"u8) ? start + 4 : 0, ValueKinds.Boolean),
        (byte)'f' => (json[start..].StartsWith("false"u8) ? start + 5 : 0, ValueKinds.Boolean),
        (byte)'n' => (json[start..].StartsWith("null"u8) ? start + 4 : 0, ValueKinds.None),
        _ => ScanNumber(json, start),
    };

    /// <summary>The end of a text without escapes whose opening quote is at this place.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int ScanText(ReadOnlySpan<byte> json, int start)
    {
        int place = start + 1;
        for (; place <= json.Length - Vector128<byte>.Count; place += Vector128<byte>.Count)
        {
            Vector128<byte> bytes = Vector128.Create(json[place..]);
            uint stops = (Vector128.Equals(bytes, Vector128.Create((byte)'"')) | Vector128.Equals(bytes, Vector128.Create((byte)'\\'))
                | Vector128.LessThan(bytes, Vector128.Create((byte)' '))).ExtractMostSignificantBits();
            if (stops != 0)
            {
                place += BitOperations.TrailingZeroCount(stops);
                return json[place] == '"' ? place + 1 : 0;
            }
        }

        while (At(json, place) is >= (byte)' ' and not ((byte)'"' or (byte)'\\'))
        {
            place++;
        }

        return At(json, place) == '"' ? place + 1 : 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (int End, ValueKinds Kind) ScanNumber(ReadOnlySpan<byte> json, int start)
    {
        int first = At(json, start) == '-' ? start + 1 : start, point = SkipDigits(json, first);
        int end = At(json, point) == '.' ? SkipDigits(json, point + 1) : point;
        bool isSimple = point - first is > 0 and <= ExactDigits && (json[first] != '0' || point == first + 1)
            && end != point + 1 && At(json, end) is not ((byte)'e' or (byte)'E');
        return (isSimple ? end : 0, end == point ? ValueKinds.Whole : ValueKinds.Fraction);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SkipDigits(ReadOnlySpan<byte> json, int place)
    {
        while (char.IsAsciiDigit((char)At(json, place)))
        {
            place++;
        }

        return place;
    }
}
