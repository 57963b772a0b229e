namespace Cairn.Tables.Parsing;

/// <summary>Finds the arrows of DuckDB's lambdas, and each IN that only separates two expressions.</summary>
/// <remarks>
/// Purpose: x -> x + 1 and doc -> i + 1 have the same form. Only the place of a lambda shows that it is one.
/// </remarks>
internal static class FalseOperators
{
    /// <returns>The offsets of the tokens.</returns>
    public static HashSet<int> Find(ParsedSql sql)
    {
        HashSet<int> found = [];
        List<SqlNode> tokens = sql.Tokens;
        foreach ((int index, SqlNode group) in tokens.Index().Where(pair => pair.Item.Children.Count > 0))
        {
            string function = SqlNode.At(tokens, index - 1).Word.Trim('"');
            bool isMethod = SqlNode.At(tokens, index - 2).Text == "." && SqlNode.At(tokens, index - 3).Word != "main";
            SqlNode? token = (function, group.Text) switch
            {
                (_, "[") => FindIn(group.Children.SkipWhile(node => node.Word != "for")),
                ("position", "(") => FindIn(group.Children),
                ("columns", "(") => FindArrow(group.Children),
                (_, "(") when Grammar.TakesLambda(function) => FindLambda(group, isMethod),
                _ => null,
            };
            if (token is not null)
            {
                found.Add(token.Start);
            }
        }

        return found;
    }

    private static SqlNode? FindIn(IEnumerable<SqlNode> nodes) => nodes.FirstOrDefault(node => node.Word == "in");

    /// <summary>In list.apply(x -> x), the lambda is the first argument within the parentheses.</summary>
    private static SqlNode? FindLambda(SqlNode call, bool isMethod)
    {
        List<List<SqlNode>> arguments = SqlNode.Split(call.Children, ",");
        return (isMethod ? FindArrow(arguments[0]) : null) ?? FindArrow(arguments.ElementAtOrDefault(1) ?? []);
    }

    private static SqlNode? FindArrow(List<SqlNode> argument)
    {
        argument = argument is [_, { Text: ":=" or "=>" }, .. var value] ? value : argument;
        while (argument is [{ Text: "(" } only])
        {
            argument = only.Children;
        }

        return argument switch
        {
            [{ IsName: true } or { Text: "(" }, { Text: "->" } arrow, ..] => arrow,
            [{ Word: "row" }, { Text: "(" }, { Text: "->" } arrow, ..] => arrow,
            _ => null,
        };
    }
}
