namespace Cairn.Primitives.Codecs;

/// <summary>A word, a literal, an operator or a punctuation mark of a statement.</summary>
/// <param name="Value">Its text.</param>
/// <param name="Index">Its offset in the statement.</param>
/// <param name="IsOpen">It is a string, a name or a comment that never ends, so it has the rest of the text.</param>
public readonly record struct SqlToken(string Value, int Index, bool IsOpen = false)
{
    public int End => Index + Value.Length;
}
