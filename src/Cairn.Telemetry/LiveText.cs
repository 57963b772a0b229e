namespace Cairn.Telemetry;

/// <summary>Cuts and searches the texts of requests and log entries.</summary>
public static class LiveText
{
    /// <returns>Null for an empty text. A surrogate pair is never split.</returns>
    public static string? Cut(string? text, int length = LiveLimits.MaxText) =>
        string.IsNullOrEmpty(text) ? null
        : text.Length <= length ? text
        : text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)];

    /// <summary>Whether each word of a search occurs in a text, in any case.</summary>
    public static bool HasWords(string text, string search)
    {
        foreach (Range word in search.AsSpan().Split(' '))
        {
            if (!text.AsSpan().Contains(search.AsSpan(word), StringComparison.OrdinalIgnoreCase))
            {
                return false;
            }
        }

        return true;
    }
}
