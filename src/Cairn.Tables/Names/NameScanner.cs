using System.Collections.Immutable;
using Cairn.Tables.Parsing;

namespace Cairn.Tables.Names;

/// <summary>Finds the places where a statement of any kind names a table or a view.</summary>
/// <remarks>
/// Purpose: DuckDB provides a syntax tree only for a SELECT, and the names must be replaced in the text, which a view
/// stores.
/// Invariant: this is not a security boundary. Permissions are checked on the names that the final text contains.
/// Failure: a malformed statement gives some list of names, and its parser reports the mistake later.
/// A name that PostgreSQL and DuckDB would resolve differently is refused.
/// </remarks>
internal sealed class NameScanner
{
    private static readonly HashSet<string> EndsOfFrom =
    [
        "select", "values", "where", "group", "having", "window", "qualify", "order", "limit", "offset", "fetch", "for",
        "union", "except", "intersect", "set", "returning",
    ];

    /// <summary>These words are followed by one table or by a query.</summary>
    private static readonly HashSet<string> Prefixes =
        ["table", "describe", "summarize", "show", "pivot", "pivot_wider", "pivot_longer", "unpivot"];

    private readonly List<SqlNode> _tokens;
    private readonly string[] _words;
    private readonly List<NameMention> _mentions = [];
    private readonly Stack<Level> _outer = [];

    /// <summary>The last place at which each name without a namespace was read as a table.</summary>
    private readonly Dictionary<string, int> _lastReads = [];

    private Level _level = new([]);
    private int _next;

    /// <summary>The AS of a CREATE, or the USING of a DELETE or a MERGE, until it has been read.</summary>
    private string? _awaited;

    private NameScanner(ParsedSql sql)
    {
        _tokens = sql.Tokens;
        _words = [.. _tokens.Select(token => token.Keyword)];
    }

    /// <returns>The names in the order of the text. The names of WITH clauses are left out.</returns>
    public static List<NameMention> Scan(ParsedSql sql)
    {
        NameScanner scanner = new(sql);
        if (scanner.ReadHead())
        {
            while (scanner._next < scanner._words.Length)
            {
                scanner.ReadToken();
            }
        }

        return scanner._mentions;
    }

    private bool IsAtName(int ahead = 0) => SqlNode.At(_tokens, _next + ahead).IsName;

    private string Peek(int ahead = 0) => _words.ElementAtOrDefault(_next + ahead) ?? "";

    private bool TryRead(params ReadOnlySpan<string> words)
    {
        bool isFound = _words.AsSpan(Math.Min(_next, _words.Length)).StartsWith(words);
        _next += isFound ? words.Length : 0;
        return isFound;
    }

    /// <summary>Reads the words up to the table that the statement changes.</summary>
    /// <returns>False if the rest of the statement cannot name a table.</returns>
    private bool ReadHead()
    {
        TryRead("explain");
        string verb = Peek();
        if (TryReadChange())
        {
            return true;
        }

        if (TryRead("comment", "on"))
        {
            ReadCommented();
            return false;
        }

        if (TryRead("create"))
        {
            return ReadCreate();
        }

        if (TryRead("alter") || TryRead("drop") || TryRead("truncate"))
        {
            bool isOfTables = TryRead("table") || TryRead("view") || verb == "truncate";
            TryRead("if", "exists");
            while (isOfTables)
            {
                ReadTarget(NameUse.Existing);
                isOfTables = TryRead(",");
            }

            return false;
        }

        if ((Peek(1) != "(" && TryRead("copy")) || TryRead("show", "columns", "from")
            || TryRead("show", "columns", "in"))
        {
            ReadTarget(NameUse.Existing);
            return false;
        }

        _level.ExpectsTable = TryRead("desc");
        return verb != "show"
            || Peek(1) is not ("tables" or "views" or "schemas" or "namespaces" or "databases" or "all");
    }

    private bool TryReadChange()
    {
        string verb = Peek();
        if (!(TryRead("insert", "into") || TryRead("update") || TryRead("delete", "from") || TryRead("merge", "into")))
        {
            return false;
        }

        _level.IsInWith = false;
        _awaited = verb is "delete" or "merge" ? "using" : null;
        ReadTarget(NameUse.Existing);
        return true;
    }

    private void ReadCommented()
    {
        if (TryRead("table") || TryRead("view"))
        {
            ReadTarget(NameUse.Existing);
        }
        else if (TryRead("column") && IsAtName() && ReadParts() is [_, _, ..] parts)
        {
            _mentions.Add(new NameMention(parts[..^1], NameUse.Existing));
        }
    }

    private bool ReadCreate()
    {
        TryRead("or", "replace");
        bool isTemporary = false;
        while (Peek() is "local" or "global" or "temp" or "temporary" or "unlogged")
        {
            isTemporary |= Peek() is "temp" or "temporary";
            _next++;
        }

        if (TryRead("index") && Array.IndexOf(_words, "on") is > 0 and var on)
        {
            _next = on + 1;
            ReadTarget(NameUse.Existing);
            return false;
        }

        if (!TryRead("table") && !TryRead("view"))
        {
            return false;
        }

        TryRead("if", "not", "exists");
        if (!isTemporary)
        {
            ReadTarget(NameUse.Created);
        }

        _awaited = "as";
        return true;
    }

    private void ReadTarget(NameUse use)
    {
        if (IsAtName(1) && _tokens[_next + 1].Word is not ("set" or "where"))
        {
            TryRead("only");
        }

        if (IsAtName())
        {
            _mentions.Add(new NameMention(ReadParts(), use));
        }
    }

    private List<SqlNode> ReadParts()
    {
        List<SqlNode> parts = [_tokens[_next++]];
        for (; Peek() == "." && (IsAtName(1) || Peek(1) == "*"); _next += 2)
        {
            parts.Add(_tokens[_next + 1]);
        }

        return parts;
    }

    private void ReadToken()
    {
        string word = Peek();
        bool expectsTable = _level.ExpectsTable;
        _level.ExpectsTable = false;
        if (word is "(" or "[" or "{")
        {
            Open(expectsTable);
        }
        else if (word is ")" or "]" or "}" && _outer.Count > 0)
        {
            _level = _outer.Pop();
        }
        else if (word == _awaited && _outer.Count == 0)
        {
            _awaited = null;
            _level.IsInFrom = word == "using";
            _level.ExpectsTable = word == "using";
        }
        else if ((_level.IsInWith && Peek(-1) == ")" && TryReadChange()) || TryReadKeyword(word, expectsTable))
        {
            return;
        }
        else if (IsAtName() || (expectsTable && word is ['\'', .., '\'']))
        {
            ReadName(expectsTable);
            return;
        }

        _next++;
    }

    private void Open(bool expectsTable)
    {
        _outer.Push(_level);
        _level = new Level(_level.Scope)
        {
            IsInFrom = expectsTable,
            ExpectsTable = expectsTable,
            RecursiveNames = _level.RecursiveNames,
            Recursion = _level.Recursion,
        };
    }

    private bool TryReadKeyword(string word, bool expectsTable)
    {
        if (word == "values" && _level.IsInFrom && !expectsTable)
        {
            // This is an alias with a list of columns.
            return false;
        }

        if (word == "with" || (word == "," && _level.IsInWith && Peek(-1) == ")"))
        {
            _next++;
            ReadWithClause(isFirst: word == "with");
            return true;
        }

        if (word is "join" or "from")
        {
            _level.IsInWith = false;
            _level.IsInFrom = true;
            _level.ExpectsTable = true;
        }
        else if (word == "," || (expectsTable && word is "lateral" or "only"))
        {
            _level.ExpectsTable = _level.IsInFrom || expectsTable;
        }
        else if (EndsOfFrom.Contains(word) || (Prefixes.Contains(word) && (expectsTable || !_level.IsInFrom)))
        {
            _level.IsInWith = false;
            _level.IsInFrom = false;
            _level.ExpectsTable = Prefixes.Contains(word);
            if (word == "union" && _level.Recursion is (string name, int union) && union == _tokens[_next].Start)
            {
                _level.Scope = _level.Scope.Add(name);
            }
        }
        else
        {
            return false;
        }

        _next++;
        return true;
    }

    /// <summary>
    /// Reads up to the query of one WITH clause. It reads nothing of other phrases, such as WITH TIME ZONE.
    /// </summary>
    private void ReadWithClause(bool isFirst)
    {
        int start = _next;
        bool isRecursive = isFirst ? Peek(1) is not ("as" or "(") && TryRead("recursive") : _level.IsRecursive;
        SqlNode token = SqlNode.At(_tokens, _next);
        string name = token.Word;
        bool hasName = IsAtName();
        _next++;
        SkipColumnList();
        if (TryRead("using", "key"))
        {
            SkipColumnList();
        }

        if (!hasName
            || !(TryRead("as", "(") || TryRead("as", "materialized", "(") || TryRead("as", "not", "materialized", "(")))
        {
            _next = start;
            return;
        }

        _level.WithStart = isFirst ? start : _level.WithStart;
        if (isRecursive && _lastReads.GetValueOrDefault(NameMention.Unquote(name)) > _level.WithStart)
        {
            // DuckDB would read a table of that name instead.
            throw TableException.NotSupported(
                $"In WITH RECURSIVE, a reference to the later query {name} is not supported. Define it first.");
        }

        // The clause's own query still sees the table of that name.
        Level body = new(isRecursive ? _level.Scope.Remove(NameMention.Unquote(name)) : _level.Scope)
        {
            RecursiveNames = isRecursive ? _level.RecursiveNames.Add(token.Name) : _level.RecursiveNames,
            Recursion = isRecursive ? (NameMention.Unquote(name), FindUnion(_tokens[_next - 1])) : null,
        };
        _level.Scope = _level.Scope.Add(NameMention.Unquote(name));
        _level.IsRecursive = isRecursive;
        _level.IsInWith = true;
        _level.IsInFrom = false;
        _outer.Push(_level);
        _level = body;
    }

    /// <summary>Returns the offset of the UNION that precedes the last term of a query in brackets, or null.</summary>
    private static int? FindUnion(SqlNode query)
    {
        // INTERSECT binds more tightly, so it is part of a term.
        SqlNode? last;
        while ((last = query.Children.FindLast(node => node.Keyword is "union" or "except")) is null
            && query.Children is [{ Text: "(" }, ..] or [{ Word: "with" }, .., { Text: "(" }, { Text: "(" }]
            && !query.Children.Exists(node => node.Keyword == "intersect"))
        {
            query = query.Children[0].Text == "(" ? query.Children[0] : query.Children[^1];
        }

        return last?.Keyword == "union" ? last.Start : null;
    }

    private void SkipColumnList()
    {
        if (TryRead("("))
        {
            while (IsAtName() || Peek() == ",")
            {
                _next++;
            }

            TryRead(")");
        }
    }

    private void ReadName(bool expectsTable)
    {
        NameMention mention = new(ReadParts(), expectsTable ? NameUse.Existing : NameUse.Column);
        if (expectsTable && TryRead(":"))
        {
            // DuckDB allows an alias before its table.
            _level.ExpectsTable = true;
            return;
        }

        bool isTable = expectsTable && Peek() != "(" && !(mention.Names is [var only] && _level.Scope.Contains(only));
        if (isTable && mention.Names is [var table])
        {
            _lastReads[table] = _next;
            mention = mention with { IsMisplacedRecursion = _level.RecursiveNames.Contains(mention.Parts[0].Name) };
        }

        if (isTable || (!expectsTable && mention.Parts.Count > 3))
        {
            _mentions.Add(mention);
        }
    }

    /// <summary>The state of the statement itself, or of one pair of brackets.</summary>
    private sealed class Level(ImmutableHashSet<string> scope)
    {
        /// <summary>The names of the WITH clauses that are visible here.</summary>
        public ImmutableHashSet<string> Scope { get; set; } = scope;

        /// <summary>The exact names of the recursive WITH clauses around this level.</summary>
        public ImmutableHashSet<string> RecursiveNames { get; init; } = [];

        /// <summary>The innermost one, and the offset of the UNION after which its name is visible.</summary>
        public (string Name, int? Union)? Recursion { get; init; }

        public bool IsInWith { get; set; }

        public int WithStart { get; set; }

        public bool IsRecursive { get; set; }

        public bool IsInFrom { get; set; }

        public bool ExpectsTable { get; set; }
    }
}
