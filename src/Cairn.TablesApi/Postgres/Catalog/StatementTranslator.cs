using System.Text;
using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Catalog;

/// <summary>Replaces a statement's parameters, system catalogs and system functions with SQL that the engine accepts.</summary>
/// <remarks>
/// Purpose: a system catalog becomes a subquery over an additional parameter, whose value lists only what the caller may see.
/// Invariant: the translation is not a security boundary. Its result passes the same checks as a statement that arrives by REST.
/// </remarks>
internal sealed partial class StatementTranslator
{
    /// <summary>Nested text is counted once for each level, so this is a multiple of what the engine accepts.</summary>
    private const int MaxGeneratedLength = 5 * TableLimits.StatementLength;

    private static readonly HashSet<string> Clauses =
        ["select", "from", "where", "group", "having", "order", "limit", "offset", "union", "except", "intersect", "window", "set"];

    private static readonly HashSet<string> JoinWords = ["join", "left", "right", "full", "inner", "cross", "natural", "on", "using"];

    private static readonly HashSet<string> Arithmetic = ["+", "-", "*", "/", "%"];

    private readonly IReadOnlyList<Parameter> _parameters;
    private readonly List<SystemRelation> _relations = [];

    /// <summary>Only in a query that reads a system catalog do patterns follow PostgreSQL instead of DuckDB.</summary>
    private readonly bool _isCatalogQuery;

    private int _generatedLength;

    public StatementTranslator(string sql, IReadOnlyList<Parameter> parameters)
    {
        _parameters = parameters;
        List<SqlNode> nodes = RemoveQualifiers(SqlNode.Parse(sql));
        string[] words = [.. SqlNode.Flatten(nodes).Select(node => node.Word)];
        _isCatalogQuery = words is ["select" or "with", ..]
            && words.Zip(words.Skip(1)).Any(pair => pair.First is "from" or "join" && SystemRelations.Find(pair.Second) is not null);
        Sql = Translate(nodes);
    }

    public string Sql { get; }

    /// <summary>The relations whose rows must follow the client's parameters, in this order.</summary>
    public IReadOnlyList<SystemRelation> Relations => _relations;

    /// <summary>The numbers of the untyped parameters that are arrays. The translation uses them as single elements.</summary>
    /// <remarks>The engine infers the type of an element but not of an array. Such a translation is only described, never run.</remarks>
    public HashSet<int> UntypedArrays { get; } = [];

    private static SqlNode At(List<SqlNode> nodes, int index) => nodes.ElementAtOrDefault(index) ?? SqlNode.None;

    private static bool IsConstant(SqlNode node) => node.IsString || node.ParameterNumber is not null;

    private string Translate(List<SqlNode> nodes, string clause = "")
    {
        StringBuilder sql = new();
        for (int index = 0; index < nodes.Count;)
        {
            (SqlNode node, string before) = (nodes[index], At(nodes, index - 1).Word);
            clause = Clauses.Contains(node.Word) && before is not ("." or "as" or "distinct") ? node.Word : clause;
            bool isTable = clause == "from" && before is "from" or "join" or "," or "";
            sql.Append(node.Space);
            if (isTable && At(nodes, index + 1).Text != "." && SystemRelations.Find(node.Word) is { } relation)
            {
                SqlNode next = At(nodes, ++index);
                bool hasAlias = next.IsName && !Clauses.Contains(next.Word) && !JoinWords.Contains(next.Word);
                sql.Append(Select(relation)).Append(hasAlias ? "" : $" AS \"{relation.Name.Split('.')[^1]}\"");
            }
            else if (isTable && node.Text == "(")
            {
                sql.Append('(').Append(Translate(nodes[index++].Children, clause)).Append(')');
            }
            else
            {
                bool isFunction = FindFunction(nodes, index) is not null;
                string term = ReadCasts(ReadOperand(nodes, ref index), IsConstant(node), nodes, ref index);
                string after = At(nodes, index).Word;
                sql.Append(_isCatalogQuery && IsConstant(node) ? TranslatePattern(before, term, after) : term);
                sql.Append(isFunction && (clause, before, after) is ("select", "select" or ",", "" or "," or "from")
                    ? $" AS \"{node.Word}\""
                    : "");
            }
        }

        return sql.ToString();
    }

    /// <summary>Removes "pg_catalog.", OPERATOR() around an operator, and the collations that sort by bytes.</summary>
    private static List<SqlNode> RemoveQualifiers(List<SqlNode> nodes)
    {
        List<SqlNode> kept = [];
        foreach (SqlNode node in nodes)
        {
            kept.Add(node with { Children = RemoveQualifiers(node.Children) });
            if (kept is [.., { Word: "pg_catalog" } schema, { Text: "." }, _])
            {
                kept[^1] = node with { Space = schema.Space };
                kept.RemoveRange(kept.Count - 3, 2);
            }

            if (kept is [.., { Word: "operator" }, { Children: [{ IsName: false, IsString: false } symbol] }])
            {
                kept[^2] = symbol with { Space = " " };
                kept.RemoveAt(kept.Count - 1);
            }
            else if (kept is [.., { Word: "collate" }, { Word: "default" or "\"default\"" or "\"c\"" }])
            {
                kept.RemoveRange(kept.Count - 2, 2);
            }
            else if (kept is [.., { Word: "information_schema" }, { Text: "." }, { Word: "_pg_expandarray" or "columns" }])
            {
                kept[^1] = new SqlNode(" ", $"information_schema.{node.Word}");
                kept.RemoveRange(kept.Count - 3, 2);
            }
        }

        return kept;
    }

    /// <summary>In DuckDB, a regular expression must match the whole text, and LIKE has no default escape character.</summary>
    private static string TranslatePattern(string before, string pattern, string after) => before switch
    {
        "~" or "!~" when after != "||" => $"('(?s).*(?:' || {pattern} || ').*')",
        "like" or "ilike" when after is not ("escape" or "||") => $"{pattern} ESCAPE '\\'",
        _ => pattern,
    };

    private static string? FindFunction(List<SqlNode> nodes, int index) =>
        At(nodes, index - 1).Word is "." or "as" or "into" or "table" or "exists" or "with"
            ? null
            : SystemFunctions.Find(nodes[index].Word, hasArguments: At(nodes, index + 1).Text == "(");

    private string ReadOperand(List<SqlNode> nodes, ref int index)
    {
        string? function = FindFunction(nodes, index);
        (SqlNode node, SqlNode next) = (nodes[index++], At(nodes, index));
        if (function is not null)
        {
            List<SqlNode> arguments = next.Text == "(" ? nodes[index++].Children : [];
            List<List<SqlNode>> parts = arguments.Count == 0 ? [] : SqlNode.Split(arguments, ",");
            return Expand(function, [.. parts.Select(part => new Lazy<string>(() => Translate(part)))]);
        }

        if (node.Word is "any" or "all" or "some" && At(nodes, index - 2).Word is "=" or "<>" or "!=" or "<" or "<=" or ">" or ">="
            && next.Children is [{ ParameterNumber: { } array }] && _parameters[array - 1].Type is null)
        {
            UntypedArrays.Add(array);
            return nodes[index++].ToString();
        }

        bool isCastToBytea = next.Word is "::" or "as" && At(nodes, index + 1).Word is "bytea" or "blob";
        if (node.ParameterNumber is { } number)
        {
            return ReadParameter(number, isCastToBytea, nodes, ref index);
        }

        if (node.Word == "cast" && next.Children is [_, .., { Word: "as" }, var type] cast
            && SystemFunctions.FindCast(type.Word, IsConstant(cast[0])) is { } template)
        {
            index++;
            return Expand(template, [new(Translate(cast[..^2]))]);
        }

        if (node.IsString && ByteaLiteral().Match(node.Text) is { Success: true } literal)
        {
            if (isCastToBytea)
            {
                return $"unhex('{literal.Groups[1]}')";
            }

            // DuckDB would decode only the first pair of digits if this literal met a binary column.
            if (next.Text != "::" && literal.Groups[1].Length > 2)
            {
                throw new SqlStateException(SqlState.IndeterminateType, @"Write a literal such as '\x4142' with ::bytea or ::text.");
            }
        }

        StringBuilder operand = new(node.Text + Translate(node.Children) + node.Closing);
        for (; node.IsName && At(nodes, index).Text == "." && At(nodes, index + 1).IsName; index += 2)
        {
            operand.Append('.').Append(nodes[index + 1].Text);
        }

        if (node.IsName && !Clauses.Contains(node.Word) && At(nodes, index) is { Text: "(", Space: "" })
        {
            operand.Append('(').Append(Translate(nodes[index++].Children)).Append(')');
        }

        return operand.ToString();
    }

    private string ReadParameter(int number, bool isCastToBytea, List<SqlNode> nodes, ref int index)
    {
        Parameter parameter = _parameters[number - 1];
        if (parameter.Type is null && At(nodes, index).Word is "::" or "as" && At(nodes, index + 2).Text == "[")
        {
            UntypedArrays.Add(number);
            return $"[{parameter.Sql}::{nodes[index + 1].Text}]";
        }

        if (parameter.Type is null && (Arithmetic.Contains(At(nodes, index - 2).Text) || Arithmetic.Contains(At(nodes, index).Text)))
        {
            return parameter.CastIfNumber();
        }

        index += MeasureRedundantCast(parameter.Type, nodes, index);
        return isCastToBytea && parameter.Type?.Category == 'S'
            ? Expand(@"if({0} ~ '\\x([0-9a-fA-F][0-9a-fA-F])*', unhex({0}[3:]), {0}::BLOB)", [new(parameter.Sql)])
            : parameter.Sql;
    }

    /// <summary>Returns the number of tokens in a cast to the type that a parameter already has, or 0 if there is no such cast.</summary>
    /// <remarks>A second cast would keep the planner from skipping files, and DuckDB's plain numeric rounds to three decimals.</remarks>
    private static int MeasureRedundantCast(PostgresType? type, List<SqlNode> nodes, int index)
    {
        string[] names = type is null || At(nodes, index).Text != "::" ? [] : [type.SqlName, type.Name, type.EngineName];
        foreach (string[] words in names.Select(name => name.ToLowerInvariant().Split(' ')))
        {
            if (words.SequenceEqual(nodes.Skip(index + 1).Take(words.Length).Select(node => node.Word))
                && At(nodes, index + 1 + words.Length).Word is not ("(" or "[" or "with" or "varying" or "array"))
            {
                return 1 + words.Length;
            }
        }

        return 0;
    }

    private string ReadCasts(string operand, bool isConstant, List<SqlNode> nodes, ref int index)
    {
        for (; At(nodes, index).Text == "::" && At(nodes, index + 1) is { IsName: true } type; index += 2)
        {
            if (SystemFunctions.FindCast(type.Word, isConstant) is not { } template)
            {
                operand = Charge($"{operand}::{type.Word switch { "name" => "VARCHAR", "jsonb" => "JSON", _ => type.Text }}");
                continue;
            }

            operand = Expand(template, [new(operand)]);
            if (isConstant && (At(nodes, index + 2).Text, At(nodes, index + 3).Word) is ("::", "text" or "varchar" or "name")
                && SystemFunctions.FindCast(type.Word, isConstant: false) is { } toName)
            {
                operand = Expand(toName, [new(operand)]);
            }
        }

        return operand;
    }

    /// <summary>Arguments are translated only if the template uses them, because the engine rejects parameters that are not used.</summary>
    private string Expand(string template, Lazy<string>[] arguments)
    {
        string sql = Placeholder().Replace(template, placeholder => placeholder.Groups[1].Value switch
        {
            "*" => string.Join(',', arguments.Select(argument => argument.Value)),
            [var digit] when digit - '0' < arguments.Length => $"({arguments[digit - '0'].Value})",
            [_] => throw new SqlStateException(SqlState.SyntaxError, "A system function is called with too few arguments."),
            var name => Select(SystemRelations.Find(name)!),
        });
        return Charge(sql);
    }

    private string Select(SystemRelation relation)
    {
        if (relation.Rows is not null && !_relations.Contains(relation))
        {
            _relations.Add(relation);
        }

        return Charge(relation.Select(_parameters.Count + _relations.IndexOf(relation) + 1));
    }

    /// <summary>Counts generated text. A template can repeat its argument, so nested calls would otherwise grow exponentially.</summary>
    private string Charge(string sql)
    {
        _generatedLength += sql.Length;
        return _generatedLength <= MaxGeneratedLength
            ? sql
            : throw new SqlStateException(SqlState.LimitExceeded, "The statement has too many casts or system functions. Simplify it.");
    }

    [GeneratedRegex(@"^(?:'|[eE]'\\)\\x((?:[0-9a-fA-F]{2})*)'\z")]
    private static partial Regex ByteaLiteral();

    [GeneratedRegex(@"\{([0-9*]|pg_\w+)\}")]
    private static partial Regex Placeholder();
}
