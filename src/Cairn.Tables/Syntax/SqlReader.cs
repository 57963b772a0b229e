using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;
using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>Reads the top level of a statement word by word. Everything between a pair of brackets is one word.</summary>
/// <remarks>
/// Purpose: DuckDB provides a syntax tree only for a SELECT, so Cairn has to find the clauses of other statements itself. This class
/// does not interpret expressions. They are copied into a SELECT, which DuckDB parses and the engine checks like any other.
/// </remarks>
internal sealed class SqlReader
{
    private const int MaxQuotedLength = 40;

    private readonly string _sql;
    private readonly List<(int Start, int End)> _words = [];
    private int _next;

    public SqlReader(string sql)
    {
        _sql = sql;
        int depth = 0, start = 0;
        foreach (Match token in SqlTokens.Split(sql))
        {
            start = depth == 0 ? token.Index : start;
            depth += token.ValueSpan switch
            {
                "(" or "[" or "{" => 1,
                ")" or "]" or "}" => -1,
                ";" => throw TableException.Invalid(
                    SqlCondition.SyntaxError,
                    "Send one statement at a time."),
                _ => 0,
            };
            if (depth < 0 || SqlTokens.IsOpen(token))
            {
                throw Unbalanced();
            }

            if (depth == 0)
            {
                _words.Add((start, token.Index + token.Length));
            }
        }

        if (depth > 0)
        {
            throw Unbalanced();
        }
    }

    /// <summary>The supported form of the statement, which syntax errors quote.</summary>
    public string Usage { get; set; } = "";

    public bool IsAtEnd => _next == _words.Count;

    public bool IsAtGroup => Peek() is ['(', .., ')'];

    public bool IsAtName =>
        Peek() is [var first, ..] word && (first == '"' || ((first == '_' || char.IsLetter(first)) && word[^1] != '\''));

    /// <summary>Returns an empty string outside the statement.</summary>
    public string Peek(int ahead = 0)
    {
        (int start, int end) = _words.ElementAtOrDefault(_next + ahead);
        return _sql[start..end];
    }

    /// <summary>Checks for any of the phrases. A phrase consists of keywords that are separated by spaces.</summary>
    public bool IsAt(params string[] phrases) => phrases.Any(phrase =>
        phrase.Split(' ').Index().All(word => Peek(word.Index).Equals(word.Item, StringComparison.OrdinalIgnoreCase)));

    public bool TryRead(string phrase)
    {
        bool isFound = IsAt(phrase);
        _next += isFound ? phrase.AsSpan().Count(' ') + 1 : 0;
        return isFound;
    }

    public void Expect(string phrase)
    {
        if (phrase == "=" && Peek() is ['=', _, ..])
        {
            // In "a=-1", the sign is part of the same token.
            _words[_next] = (_words[_next].Start + 1, _words[_next].End);
        }
        else if (!TryRead(phrase))
        {
            throw Unexpected();
        }
    }

    public void ExpectEnd()
    {
        if (!IsAtEnd)
        {
            throw Unexpected();
        }
    }

    public string ReadWord()
    {
        string word = IsAtEnd ? throw Unexpected() : Peek();
        _next++;
        return word;
    }

    /// <summary>Reads an identifier and removes its quotes.</summary>
    public string ReadName()
    {
        string word = IsAtName ? ReadWord() : throw Unexpected();
        return word is ['"', .. var inner, '"'] ? inner.Replace("\"\"", "\"", StringComparison.Ordinal) : word;
    }

    public string ReadColumnName() => ReadName().ToLowerInvariant();

    public TableName ReadTableName()
    {
        string first = ReadName();
        return TryRead(".") ? TableName.Of(first, ReadName()) : TableName.Of(TableName.DefaultNamespace, first);
    }

    /// <summary>Returns the original text up to the first of the phrases that lies outside a CASE expression, or up to the end.</summary>
    public string ReadUntil(params string[] phrases)
    {
        int first = _next;
        for (int openCases = 0; !IsAtEnd; _next++)
        {
            if (Peek(-1) == "." || Peek(-1).Equals("as", StringComparison.OrdinalIgnoreCase))
            {
                // In these places, a keyword is an ordinary name.
                continue;
            }

            if (openCases == 0 && IsAt(phrases))
            {
                break;
            }

            openCases += (IsAt("case") ? 1 : 0) - (IsAt("end") ? 1 : 0);
        }

        return _next > first ? _sql[_words[first].Start.._words[_next - 1].End] : throw Unexpected();
    }

    /// <summary>Reads one or more items that are separated by commas.</summary>
    public List<T> ReadList<T>(Func<SqlReader, T> readItem)
    {
        List<T> items = [readItem(this)];
        while (TryRead(","))
        {
            items.Add(readItem(this));
        }

        return items;
    }

    /// <summary>Reads a list in parentheses.</summary>
    public List<T> ReadGroup<T>(Func<SqlReader, T> readItem)
    {
        SqlReader inner = IsAtGroup ? Open(ReadWord()[1..^1]) : throw Unexpected();
        List<T> items = inner.ReadList(readItem);
        inner.ExpectEnd();
        return items;
    }

    /// <summary>Returns a reader for a part of the same statement.</summary>
    public SqlReader Open(string part) => new(part) { Usage = Usage };

    public TableException Unexpected()
    {
        string problem = IsAtEnd
            ? "The statement is incomplete."
            : $"The syntax at \"{string.Concat(Peek().EnumerateRunes().Take(MaxQuotedLength))}\" is invalid or not supported.";
        return TableException.Invalid(
            SqlCondition.SyntaxError,
            $"{problem} Use {Usage}.");
    }

    private static TableException Unbalanced() => TableException.Invalid(
        SqlCondition.SyntaxError,
        "The statement has an unmatched bracket, quote or comment.");
}
