using Cairn.Primitives.Codecs;

namespace Cairn.Client.Sql;

/// <summary>Splits text into statements at semicolons that are not in a text, a name or a comment.</summary>
public static class SqlScript
{
    /// <returns>The statements that a semicolon ends, and what follows the last; that is empty if it has only comments.</returns>
    public static (List<string> Ended, string Open) Split(string text)
    {
        List<string> ended = [];
        int? start = null;
        foreach (SqlToken token in SqlTokens.Split(text))
        {
            if (token.Value == ";")
            {
                ended.AddRange(start is { } first ? [text[first..token.Index]] : []);
            }

            start = token.Value == ";" ? null : start ?? token.Index;
        }

        return (ended, start is { } open ? text[open..] : "");
    }
}
