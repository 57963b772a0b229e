using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Cairn.Tables.Schemas;

/// <summary>Recognizes numbers and booleans that a producer has put in quotes, such as "20".</summary>
internal static class QuotedValue
{
    private const int MaxLength = 64;

    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789+-.eE"u8);

    /// <summary>Removes the quotes of a JSON value if a column of this type then holds it without loss.</summary>
    /// <returns>The kind of the value without its quotes, or None if the value is unchanged.</returns>
    public static ValueKinds Unquote(ref ReadOnlySpan<byte> json, string type)
    {
        if (type is not ("boolean" or "int" or "long" or "float" or "double") || json is not [(byte)'"', .. var text, _]
            || text.Length is 0 or > MaxLength || ReadKind(text) is not (not (ValueKinds.None or ValueKinds.Text) and var kind)
            || ValueConversion.Convert(text, type) is null)
        {
            return ValueKinds.None;
        }

        // A producer may have quoted a number because it has more digits than these types keep.
        if (type is "float" or "double" && ExactNumber.Parse(Encoding.UTF8.GetString(text)) is { } number
            && !(type == "float" ? number.IsFloat && number.IsDouble : number.IsDouble))
        {
            return ValueKinds.None;
        }

        json = text;
        return kind;
    }

    /// <summary>JSON has no numbers such as 007 or +7, whose texts would lose something.</summary>
    private static ValueKinds ReadKind(ReadOnlySpan<byte> text)
    {
        if (text.ContainsAnyExcept(NumberBytes) && !text.SequenceEqual("true"u8) && !text.SequenceEqual("false"u8))
        {
            return ValueKinds.None;
        }

        try
        {
            Utf8JsonReader reader = new(text);
            return reader.Read() && reader.BytesConsumed == text.Length ? ColumnTypes.KindOf(ref reader) : ValueKinds.None;
        }
        catch (JsonException)
        {
            return ValueKinds.None;
        }
    }
}
