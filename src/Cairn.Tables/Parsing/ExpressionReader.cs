namespace Cairn.Tables.Parsing;

/// <summary>Reads the expressions of any statement with PostgreSQL's precedence and associativity.</summary>
/// <remarks>
/// Purpose: DuckDB's syntax tree has no parentheses, so a wrong grouping cannot be corrected after DuckDB has parsed.
/// The reader takes the inside of each pair of brackets as expressions with other words between them. It thus needs no
/// grammar of clauses, and passes over the syntax that only DuckDB has.
/// Failure: the reader does not validate. DuckDB reports a syntax error later.
/// See: Pratt, "Top Down Operator Precedence", 1973.
/// </remarks>
internal sealed class ExpressionReader
{
    /// <summary>This bounds the recursion. The engine accepts fewer levels of expressions.</summary>
    private const int MaxDepth = 1_000;

    private readonly bool _isPostgres;
    private readonly HashSet<int> _separators;
    private List<SqlNode> _nodes = [];
    private int _next;
    private int _depth;

    /// <param name="sql">The statement.</param>
    /// <param name="isPostgres">A ? after an operand is an operator, and not a parameter.</param>
    public ExpressionReader(ParsedSql sql, bool isPostgres)
    {
        _isPostgres = isPostgres;
        _separators = FalseOperators.Find(sql);
        foreach (List<SqlNode> nodes in sql.Tokens.Select(token => token.Children).Append(sql.Nodes))
        {
            _nodes = nodes;
            _next = 0;
            ReadUntil("");
        }
    }

    /// <summary>Of two operations that begin at the same place, the inner one comes first.</summary>
    public List<OperatorUse> Operators { get; } = [];

    /// <summary>The aliases of selected values that have no AS.</summary>
    public List<SqlNode> Aliases { get; } = [];

    private SqlNode Peek(int ahead = 0) => SqlNode.At(_nodes, _next + ahead);

    private void Skip(int count) => _next = Math.Min(_next + count, _nodes.Count);

    private bool TryRead(string word)
    {
        bool isFound = Peek().Word == word;
        Skip(isFound ? 1 : 0);
        return isFound;
    }

    private void ReadUntil(string end)
    {
        bool isSelectList = false;
        while (_next < _nodes.Count)
        {
            bool hasExpression = TryReadExpression(Precedence.None);
            SqlNode node = Peek();
            if (TryRead(end))
            {
                return;
            }

            if (hasExpression && isSelectList && node.IsName && !Grammar.NeedsAs(node.Word)
                && Grammar.EndsItem(Peek(1).Word))
            {
                Aliases.Add(node);
                Skip(1);
            }
            else if (!hasExpression || (node.IsName && Peek(1).Text is not ("." or "::" or "->" or "->>")))
            {
                // A word after a complete expression is a keyword or an alias, even if it is not reserved.
                isSelectList = node.Word == "select"
                    || (isSelectList && !Grammar.EndsSelectList(node.Word) && node.Word != "qualify");
                Skip((node.Word, Peek(1).Word) switch
                {
                    ("distinct", "on") => 3,
                    ("order" or "group" or "partition", "by") => 2,
                    ("as", _) when Peek(1).IsName => 2,
                    _ => 1,
                });
            }
        }
    }

    /// <summary>Reads an operand, and the operators after it that bind more tightly than the given level.</summary>
    private bool TryReadExpression(Precedence outer)
    {
        if (++_depth > MaxDepth)
        {
            throw TableException.LimitExceeded("The statement is nested too deeply. Simplify it.");
        }

        int first = _next;
        ReadOperand();
        while (_next > first && FindLevel() is var level && level > outer)
        {
            if (Peek().IsName && Peek().Word != "operator")
            {
                ReadKeywordOperator(level);
            }
            else if (TryRead("::"))
            {
                _next = Operands.SkipType(_nodes, _next);
            }
            else
            {
                ReadSymbol(first, level);
            }
        }

        _depth--;
        return _next > first;
    }

    private void ReadOperand()
    {
        if (TryRead("not"))
        {
            TryReadExpression(Precedence.Not);
        }
        else if (TryRead("-") || TryRead("+"))
        {
            TryReadExpression(Precedence.Sign);
        }
        else if (TryRead("case"))
        {
            ReadUntil("end");
            _next = Operands.SkipSelectors(_nodes, _next);
        }
        else if (Peek().Text is not ("?" or "#" or "->" or "->>") && FindLevel() == Precedence.Other)
        {
            ReadSymbol(_next, Precedence.Other);
        }
        else
        {
            _next = Operands.Skip(_nodes, _next);
        }
    }

    private Precedence FindLevel()
    {
        SqlNode node = Peek();
        SqlNode next = Peek(1);
        bool isAlias = node.IsName && Grammar.EndsItem(next.Word) && !Grammar.NeedsAs(node.Word);
        if (isAlias || _separators.Contains(node.Start))
        {
            return Precedence.None;
        }

        return (node.Word, next.Word) switch
        {
            ("not", "null") => Precedence.Not,
            ("not", var word) when Grammar.LevelOf(word) == Precedence.Membership => Precedence.Membership,
            ("at", "time") => Precedence.TimeZone,
            ("operator", "(") when next.Children is [.., { IsOperator: true } or { Text: "?" }] => Precedence.Other,
            ("?", _) when _isPostgres => Precedence.Other,
            (not "=>", _) when node.IsOperator && Grammar.LevelOf(node.Word) == Precedence.None => Precedence.Other,
            _ => Grammar.LevelOf(node.Word),
        };
    }

    private void ReadKeywordOperator(Precedence level)
    {
        TryRead("not");
        string word = Peek().Word;
        Skip(word == "at" ? 3 : 1);
        switch (word)
        {
            case "null" or "isnull" or "notnull":
                break;
            case "is":
                TryRead("not");
                Skip(1);
                _ = Peek(-1).Word == "distinct" && TryRead("from") && TryReadExpression(level);
                break;
            case "collate":
                _next = Operands.SkipName(_nodes, _next);
                break;
            case "between":
                _ = TryRead("symmetric") || TryRead("asymmetric");
                _ = TryReadExpression(Precedence.Not) && TryRead("and") && TryReadExpression(level);
                break;
            case "in":
                ReadMembers();
                break;
            default:
                TryRead("to");
                _ = TryReadQuantifier() || TryReadExpression(level);
                break;
        }
    }

    /// <summary>DuckDB also allows a value after IN. Parentheses around it would make it a list of one.</summary>
    private void ReadMembers()
    {
        bool isList = Peek().Text == "(";
        _next = Operands.Skip(_nodes, _next);
        if (!isList && Peek().Text is "->" or "->>")
        {
            throw TableException.Invalid(
                SqlCondition.SyntaxError, $"The operator {Peek().Text} is ambiguous after IN. Use contains instead.");
        }
    }

    private bool TryReadQuantifier()
    {
        bool isFound = Peek().Word is "any" or "some" or "all" && Peek(1).Text == "(";
        Skip(isFound ? 2 : 0);
        return isFound;
    }

    private void ReadSymbol(int first, Precedence level)
    {
        SqlNode node = Peek();
        SqlNode next = Peek(1);

        // The lexer never joins a ? to other symbols, because it is a parameter on the other interfaces.
        bool isJoined = _isPostgres && next.Space.Length == 0
            && (node.Text, next.Text) is ("?", "|" or "&" or "#" or "-" or "||" or "-|") or ("@", "?");
        string symbol = node.IsName
            ? string.Concat(SqlNode.Split(next.Children, ".")[^1].Select(part => part.Text))
            : node.Text + (isJoined ? next.Text : "");
        Skip(node.IsName || isJoined ? 2 : 1);
        int symbolEnd = Peek(-1).End;
        bool precedesNot = Peek().Word == "not";
        bool isQuantified = TryReadQuantifier();

        // DuckDB's factorial has no right operand.
        bool isPostfix = symbol == "!" && (precedesNot || FindLevel() is > Precedence.None and not Precedence.Sum);
        if (isQuantified || (!isPostfix && TryReadExpression(level)))
        {
            Operators.Add(new OperatorUse(symbol, _nodes[first].Start, node.Start, symbolEnd, Peek(-1).End)
            {
                IsQualified = node.IsName,
                IsQuantified = isQuantified,
                PrecedesNot = precedesNot,
                IsEnclosed = first == 0 && _next == _nodes.Count,
            });
        }
    }
}
