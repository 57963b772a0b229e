using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Primitives.Codecs;
using Cairn.Tables.Engine;
using Cairn.Tables.Syntax;
using static System.Globalization.CultureInfo;

namespace Cairn.Sql.Values;

/// <summary>The tokens of a checked SELECT and its parameters, with the tokens that are to be replaced.</summary>
internal sealed class StatementText
{
    // The binder needs the value of a text only if it is a format, a pattern or the like.
    private const int MaxBoundLength = 10_000;

    private readonly string _sql;
    private readonly Match[] _tokens;
    private readonly string[] _texts;
    private readonly string[] _words;
    private readonly IReadOnlyList<JsonElement> _parameters;
    private readonly Dictionary<int, string> _replacements = [];

    public StatementText(string sql, IReadOnlyList<JsonElement> parameters)
    {
        _sql = StatementParser.NumberParameters(sql, allowsBothForms: true);
        _tokens = [.. SqlTokens.Split(_sql)];
        _texts = [.. _tokens.Select(token => token.Value)];
        _words = [.. _texts.Select(token => token.ToLowerInvariant())];
        _parameters = parameters;
    }

    /// <summary>The statement without any replacement.</summary>
    public string Sql => _sql;

    public int Count => _tokens.Length;

    public bool IsChanged => _replacements.Count > 0;

    /// <summary>Whether every parameter has a value. A statement that is only described has none.</summary>
    public bool IsBound => Enumerable.Range(0, Count).All(index => !(FindPlace(index) >= _parameters.Count));

    /// <summary>The token, or an empty text outside the statement.</summary>
    public string this[int index] => index >= 0 && index < Count ? _texts[index] : "";

    /// <summary>Returns the token in lowercase.</summary>
    public string Word(int index) => index >= 0 && index < Count ? _words[index] : "";

    public bool IsName(int index) => this[index] is [var first, ..] and not [.., '\''] && (first is '"' or '_' || char.IsLetter(first));

    /// <summary>Returns the operator without the sign that the tokenizer joins to it, or null if the token is no comparison.</summary>
    public string? FindComparison(int index) =>
        this[index].TrimEnd('+', '-') is ("=" or "==" or "<>" or "!=" or "<" or "<=" or ">" or ">=") and var comparison ? comparison : null;

    /// <summary>Whether the token is the operand of :: or of CAST, with or without parentheses around it.</summary>
    /// <param name="index">The token.</param>
    /// <param name="type">The first word of the type.</param>
    public bool IsCast(int index, out string type)
    {
        int distance = 1;
        while (this[index - distance] == "(" && this[index + distance] == ")")
        {
            distance++;
        }

        type = Word(index + distance + 1);
        return this[index + distance] == "::"
            || (Word(index - distance - 1), this[index - distance], Word(index + distance)) is ("cast" or "try_cast", "(", "as");
    }

    public Constant? FindConstant(int index)
    {
        if (FindPlace(index) is { } place)
        {
            return _parameters.ElementAtOrDefault(place) is { ValueKind: JsonValueKind.String or JsonValueKind.Number } value
                ? new(value.ToString(), value.ValueKind == JsonValueKind.String)
                : null;
        }

        return this[index] switch
        {
            ['\'', .. var text, '\''] => new(text.Replace("''", "'"), IsText: true),
            ['e' or 'E', '\'', .. var text, '\''] when !text.Contains('\\') => new(text.Replace("''", "'"), IsText: true),
            ['$', _, ..] dollars when dollars.IndexOf('$', 1) + 1 is > 0 and var tag && dollars.Length >= 2 * tag =>
                new(dollars[tag..^tag], IsText: true),
            [>= '0' and <= '9', ..] or ['.', _, ..] => new(this[index].Replace("_", ""), IsText: false),
            _ => null,
        };
    }

    /// <summary>The spaces keep the replacement apart from a word before or after it.</summary>
    public void Replace(int index, string sql) => _replacements[index] = $" {sql} ";

    /// <summary>Returns the statement with the values in place of its parameters, and the token at each offset in bytes.</summary>
    /// <param name="margin">The number of spaces before the statement.</param>
    public (string Sql, Dictionary<long, int> Tokens) Inline(int margin)
    {
        Dictionary<long, int> tokens = [];
        long offset = margin;
        string sql = Print((index, gap) =>
        {
            offset += Encoding.UTF8.GetByteCount(gap);
            tokens[offset] = index;
            string text = this[index];
            if (FindPlace(index) is { } place)
            {
                text = $"({Format(_parameters[place])})";
                tokens[offset + 1] = index;
            }

            offset += Encoding.UTF8.GetByteCount(text);
            return text;
        });
        return (new string(' ', margin) + sql, tokens);
    }

    /// <summary>Returns the changed statement. The parameters are numbered again, because DuckDB refuses one that is not used.</summary>
    public (string Sql, IReadOnlyList<JsonElement> Parameters) Build()
    {
        if (!IsBound || !_replacements.Keys.Any(index => FindPlace(index) is not null))
        {
            return (Print((index, _) => _replacements.GetValueOrDefault(index) ?? this[index]), _parameters);
        }

        OrderedDictionary<int, JsonElement> used = [];
        string sql = Print((index, _) =>
        {
            if (_replacements.ContainsKey(index) || FindPlace(index) is not { } place)
            {
                return _replacements.GetValueOrDefault(index) ?? this[index];
            }

            used.TryAdd(place, _parameters[place], out int position);
            return $"${position + 1}";
        });
        return (sql, [.. used.Values]);
    }

    private static string Format(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => SqlText.Text(value.GetString() is { Length: <= MaxBoundLength } text ? text.Replace('\0', ' ') : "?"),
        _ => value.GetRawText(),
    };

    /// <summary>Returns the index of the parameter that the token names, or null.</summary>
    private int? FindPlace(int index) =>
        this[index] is ['$', .. var digits] && int.TryParse(digits, InvariantCulture, out int number) && number > 0 ? number - 1 : null;

    private string Print(Func<int, string, string> token)
    {
        StringBuilder sql = new();
        int copied = 0;
        for (int index = 0; index < Count; index++)
        {
            string gap = _sql[copied.._tokens[index].Index];
            sql.Append(gap).Append(token(index, gap));
            copied = _tokens[index].Index + _tokens[index].Length;
        }

        return sql.Append(_sql.AsSpan(copied)).ToString();
    }
}
