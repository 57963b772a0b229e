using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>A token of a statement, or a pair of brackets with the nodes between them.</summary>
/// <param name="Space">The white space and the comments before it.</param>
/// <param name="Text">The token, or the opening bracket.</param>
internal sealed partial record SqlNode(string Space, string Text)
{
    /// <summary>This bounds the recursion of the translator.</summary>
    private const int MaxDepth = 200;

    /// <summary>Stands for the position before the first node or after the last.</summary>
    public static SqlNode None { get; } = new("", "");

    public string Word { get; } = Text.ToLowerInvariant();

    public List<SqlNode> Children { get; init; } = [];

    /// <summary>The closing bracket, or an empty string for a token.</summary>
    public string Closing => Text switch { "(" => ")", "[" => "]", "{" => "}", _ => "" };

    public bool IsName => Text is [var first, ..] && (char.IsLetter(first) || first is '_' or '"') && !IsString;

    public bool IsString => Text.EndsWith('\'') || (Text is ['$', .., '$'] && DollarQuoted().IsMatch(Text));

    /// <summary>The name that an identifier stands for, or an empty string for any other node.</summary>
    public string Name => IsName ? Value : "";

    /// <summary>The content of a string or a quoted name. Any other token is in lower case.</summary>
    public string Value => Text switch
    {
        [('"' or '\'') and var quote, .. var inner, var last] when last == quote =>
            inner.Replace($"{quote}{quote}", $"{quote}"),
        ['e' or 'E', '\'', .. var inner, '\''] => Escape().Replace(inner, Unescape),
        _ when IsString && Text[0] == '$' => Text[(Text.IndexOf('$', 1) + 1)..^(Text.IndexOf('$', 1) + 1)],
        _ => Word,
    };

    /// <summary>The n of $n, or null if this is not a parameter.</summary>
    public int? ParameterNumber =>
        Text is ['$', .. var digits] && ushort.TryParse(digits, CultureInfo.InvariantCulture, out ushort number) && number > 0
            ? number
            : null;

    public static List<SqlNode> Parse(string sql)
    {
        Stack<SqlNode> open = new([new SqlNode("", "")]);
        int end = 0;
        foreach (Match token in SqlTokens.Split(sql))
        {
            SqlNode node = new(sql[end..token.Index], token.Value);
            end = token.Index + token.Length;
            if (node.Text == open.Peek().Closing)
            {
                open.Pop();
                continue;
            }

            open.Peek().Children.Add(node);
            if (node.Closing.Length > 0)
            {
                open.Push(node);
            }

            if (open.Count > MaxDepth)
            {
                throw new SqlStateException(SqlState.LimitExceeded, "The statement is nested too deeply. Simplify it.");
            }
        }

        return open.Count == 1
            ? open.Peek().Children
            : throw new SqlStateException(SqlState.SyntaxError, $"The statement lacks a closing {open.Peek().Closing} or a closing quote.");
    }

    /// <summary>Lists the nodes at all levels in the order of the text.</summary>
    public static IEnumerable<SqlNode> Flatten(List<SqlNode> nodes) => nodes.SelectMany(node => Flatten(node.Children).Prepend(node));

    public static List<List<SqlNode>> Split(List<SqlNode> nodes, string separator)
    {
        List<List<SqlNode>> parts = [[]];
        foreach (SqlNode node in nodes)
        {
            if (node.Word == separator)
            {
                parts.Add([]);
            }
            else
            {
                parts[^1].Add(node);
            }
        }

        return parts;
    }

    public override string ToString() => Space + Text + string.Concat(Children) + Closing;

    private static string Unescape(Match escape) => escape.Value[1] switch
    {
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        'b' or 'f' or 'x' or 'u' or 'U' or (>= '0' and <= '7') =>
            throw new SqlStateException(
                SqlState.NotSupported, "This escape is not supported here. Write the character itself."),
        _ => escape.Value[1..],
    };

    [GeneratedRegex(@"\\.|''", RegexOptions.Singleline)]
    private static partial Regex Escape();

    [GeneratedRegex(@"^(\$\w*\$).*\1\z", RegexOptions.Singleline)]
    private static partial Regex DollarQuoted();
}
