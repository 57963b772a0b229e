using Cairn.TablesApi.Postgres.Catalog;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Reads the nodes of a <see cref="PortCommand"/> from left to right.</summary>
/// <param name="nodes">The statement, or the inside of a pair of its brackets.</param>
/// <param name="usage">The supported form of the statement, which syntax errors quote.</param>
internal sealed class PortCommandReader(List<SqlNode> nodes, string usage)
{
    private const int MaxQuotedLength = 40;

    private int _next;

    public bool IsAtEnd => _next == nodes.Count;

    public SqlNode Peek(int ahead = 0) => nodes.ElementAtOrDefault(_next + ahead) ?? SqlNode.None;

    /// <summary>Skips the keywords if all of them follow in this order.</summary>
    public bool TryRead(params string[] words)
    {
        bool isFound = words.Index().All(word => Peek(word.Index).Word == word.Item);
        _next += isFound ? words.Length : 0;
        return isFound;
    }

    public void Expect(params string[] words) => Demand(TryRead(words));

    public void ExpectEnd() => Demand(IsAtEnd);

    public SqlNode Read()
    {
        Demand(!IsAtEnd);
        return nodes[_next++];
    }

    /// <summary>Reads an identifier. As in PostgreSQL, it keeps its case only if it has quotes.</summary>
    public string ReadName()
    {
        Demand(Peek().IsName && Peek().Text is [not '"', ..] or ['"', _, .., '"']);
        SqlNode name = Read();
        return name.Text is ['"', .. var inner, '"'] ? inner.Replace("\"\"", "\"") : name.Word;
    }

    public List<string> ReadNames()
    {
        List<string> names = [ReadName()];
        while (TryRead(","))
        {
            names.Add(ReadName());
        }

        return names;
    }

    /// <summary>Returns a reader for the inside of the parentheses that follow.</summary>
    public PortCommandReader Open()
    {
        Demand(Peek().Text == "(");
        return new PortCommandReader(Read().Children, usage);
    }

    /// <summary>Returns the original text of all remaining nodes. There must be at least one.</summary>
    public string ReadRest()
    {
        Demand(!IsAtEnd);
        string text = string.Concat(nodes.Skip(_next));
        _next = nodes.Count;
        return text;
    }

    /// <summary>Reports a syntax error at the next node unless the condition holds.</summary>
    public void Demand(bool isValid)
    {
        if (!isValid)
        {
            string word = string.Concat(Peek().Text.EnumerateRunes().Take(MaxQuotedLength));
            string problem = IsAtEnd ? "The statement is incomplete." : $"The syntax at \"{word}\" is invalid.";
            throw new SqlStateException(SqlState.SyntaxError, $"{problem} Use {usage}.");
        }
    }
}
