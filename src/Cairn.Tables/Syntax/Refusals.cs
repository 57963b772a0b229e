namespace Cairn.Tables.Syntax;

/// <summary>Refuses syntax that is valid in PostgreSQL by its name, so that nobody searches for a typo.</summary>
internal static class Refusals
{
    public const string Omit = "Omit it.";

    public static TableException Of(string construct, string remedy) =>
        TableException.NotSupported($"{construct} is not supported. {remedy}");

    /// <summary>Fails if the reader is at one of the phrases. The message names the first that matches.</summary>
    /// <param name="reader">It does not advance.</param>
    /// <param name="context">The words that precede the phrase in the message.</param>
    /// <param name="remedy">A sentence that says what to do instead.</param>
    /// <param name="phrases">Keywords that are separated by spaces.</param>
    public static void Refuse(this SqlReader reader, string context, string remedy, params string[] phrases)
    {
        if (Array.Find(phrases, phrase => reader.IsAt(phrase)) is { } found)
        {
            throw Of($"{context} {found.ToUpperInvariant()}".TrimStart(), remedy);
        }
    }
}
