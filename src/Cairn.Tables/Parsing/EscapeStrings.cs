using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Cairn.Tables.Parsing;

/// <summary>Decodes a string such as E'a\tb' by PostgreSQL's rules.</summary>
internal static partial class EscapeStrings
{
    /// <param name="inner">The text between the first and the last quote.</param>
    public static string Decode(string inner)
    {
        byte[] bytes = [.. Piece().Matches(inner).SelectMany(piece => DecodePiece(piece.Value))];
        if (bytes.Contains((byte)0) || !Utf8.IsValid(bytes))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidCharacter, "The escapes in a string give NUL or invalid UTF-8. Use a bytea.");
        }

        return Encoding.UTF8.GetString(bytes);
    }

    private static byte[] DecodePiece(string piece) => piece switch
    {
        ['\\', >= '0' and <= '7', ..] => [(byte)(Convert.ToInt32(piece[1..], 8) & 0xFF)],
        ['\\', 'x', _, ..] => [Convert.ToByte(piece[2..], 16)],
        _ => Encoding.UTF8.GetBytes(piece switch
        {
            @"\b" => "\b",
            @"\f" => "\f",
            @"\n" => "\n",
            @"\r" => "\r",
            @"\t" => "\t",
            ['\\', 'u' or 'U', ..] => DecodeCharacter(piece).ToString(),
            "''" or ['\\', ..] => piece[1..],

            // The string continues in another pair of quotes.
            ['\'', ..] => "",
            _ => piece,
        }),
    };

    private static Rune DecodeCharacter(string piece)
    {
        int[] codes = [.. piece.Split(['\\', 'u', 'U'], StringSplitOptions.RemoveEmptyEntries)
            .Select(digits => Convert.ToInt32(digits, 16))];
        return codes switch
        {
            [> 0 and var code] when Rune.IsValid(code) => new Rune(code),
            [var high, var low] when Rune.TryCreate((char)high, (char)low, out Rune pair) => pair,
            _ => throw TableException.Invalid(
                SqlCondition.SyntaxError, @"A Unicode escape is invalid. Write it as \uXXXX or \UXXXXXXXX."),
        };
    }

    [GeneratedRegex(
        """
        \\[0-7]{1,3} | \\x[0-9a-fA-F]{1,2} | (?:\\u[dD][89abAB][0-9a-fA-F]{2})?\\u[0-9a-fA-F]{4} | \\U[0-9a-fA-F]{8}
        | \\.[\uDC00-\uDFFF]? | '(?>(?:\s|--[^\n\r]*)*)' | [^\\']+
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Piece();
}
