using System.Text;
using Cairn.Sql.Text;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Wire;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>The binary format of numeric: a count, the weight of the first digit, a sign, a scale, and digits of base 10000.</summary>
internal static class BinaryNumerics
{
    private const int GroupLength = 4;
    private const int Negative = 0x4000;
    private const int NotANumber = 0xC000;
    private const int PositiveInfinity = 0xD000;
    private const int NegativeInfinity = 0xF000;

    // PostgreSQL sends this scale with an infinite value.
    private const int InfiniteScale = 32;

    public static FieldWriter Encode(string text, FieldWriter output) => text switch
    {
        "NaN" => output.Int32(0).Int16(NotANumber).Int16(0),
        "Infinity" => output.Int32(0).Int16(PositiveInfinity).Int16(InfiniteScale),
        "-Infinity" => output.Int32(0).Int16(NegativeInfinity).Int16(InfiniteScale),
        _ => EncodeFinite(text, output),
    };

    /// <summary>Returns null if the value is malformed.</summary>
    public static string? Decode(FieldReader input)
    {
        (int count, int weight, int sign, int scale) = ((ushort)input.Int16(), input.Int16(), (ushort)input.Int16(), input.Int16());
        short[] groups = [.. Enumerable.Range(0, count).Select(_ => input.Int16())];
        if (sign is not (0 or Negative))
        {
            return sign switch
            {
                NotANumber => "NaN",
                PositiveInfinity => "Infinity",
                NegativeInfinity => "-Infinity",
                _ => null,
            };
        }

        if (scale < 0 || groups.Any(group => group is < 0 or > 9999))
        {
            return null;
        }

        if (Math.Max(scale, weight * GroupLength) > PostgresInput.MaxNumericDigits)
        {
            throw PostgresInput.TooManyDigits();
        }

        StringBuilder digits = new();
        for (int power = Math.Max(weight, 0); power >= -1 - (scale / GroupLength); power--)
        {
            digits.Append(InvariantCulture, $"{groups.ElementAtOrDefault(weight - power):D4}");
        }

        digits.Length -= GroupLength - (scale % GroupLength);
        return new ExactNumber(sign == Negative, digits.ToString().TrimStart('0'), scale).ToString();
    }

    private static FieldWriter EncodeFinite(string text, FieldWriter output)
    {
        static string Padding(string digits) => new('0', (GroupLength - (digits.Length % GroupLength)) % GroupLength);
        string[] parts = text.TrimStart('-').Split('.');
        (string whole, string fraction) = (Padding(parts[0]) + parts[0], parts.ElementAtOrDefault(1) ?? "");
        int[] groups = [.. (whole + fraction + Padding(fraction)).Chunk(GroupLength).Select(group => int.Parse(group, InvariantCulture))];
        ReadOnlySpan<int> significant = groups.AsSpan().Trim(0);
        int weight = significant.IsEmpty ? 0 : (whole.Length / GroupLength) - 1 - groups.AsSpan().IndexOfAnyExcept(0);
        output.Int16(checked((short)significant.Length)).Int16(checked((short)weight));
        output.Int16(text[0] == '-' ? Negative : 0).Int16(fraction.Length);
        foreach (int group in significant)
        {
            output.Int16(group);
        }

        return output;
    }
}
