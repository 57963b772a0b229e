using Cairn.Tables.Parsing;

namespace Cairn.Tables.Names;

/// <summary>A name in the text of a statement.</summary>
/// <param name="Parts">The tokens between its periods.</param>
/// <param name="Use">What it stands for.</param>
internal sealed record NameMention(IReadOnlyList<SqlNode> Parts, NameUse Use)
{
    /// <summary>The parts without their quotes, in lower case.</summary>
    public string[] Names { get; } = [.. Parts.Select(part => Unquote(part.Text))];

    /// <summary>It names the recursive WITH query around it, but is outside that query's recursive term.</summary>
    public bool IsMisplacedRecursion { get; init; }

    public static string Unquote(string token) =>
        (token is ['"' or '\'', .. var inner, _] ? inner : token).ToLowerInvariant();
}
