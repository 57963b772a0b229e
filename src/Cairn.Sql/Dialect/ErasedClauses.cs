using System.Text.Json.Nodes;

namespace Cairn.Sql.Dialect;

/// <summary>Recovers the parts of FROM and WINDOW that DuckDB's parser accepts but omits from its tree.</summary>
internal sealed class ErasedClauses
{
    private static readonly HashSet<string> WordsAfterJoin = [.. """
        anti asof cross except fetch full group having inner intersect join left limit natural offset on order
        positional qualify right semi union using where window
        """.Split(' ', '\n')];

    private readonly SourceText _source;

    /// <summary>For each token, the index of the opening parenthesis around it, or -1.</summary>
    private readonly List<int> _starts = [];

    private readonly Dictionary<int, int> _ends = [];

    /// <summary>The parentheses that directly enclose a query.</summary>
    private readonly HashSet<int> _queries = [-1];

    public ErasedClauses(SourceText source)
    {
        _source = source;
        HashSet<int> withWindows = [];
        List<(string Name, string Base)> windows = [];
        for (int index = 0, start = -1; source[index].Length > 0; index++)
        {
            _starts.Add(start);
            switch (source[index])
            {
                case "(":
                    start = index;
                    break;
                case ")" when start >= 0:
                    _ends[start] = index;
                    start = _starts[start];
                    break;
                case "select" or "values" or "table" or "from" when source[index - 1] is not ("distinct" or "."):
                    _queries.Add(start);
                    break;
                case "window":
                    withWindows.Add(start);
                    break;
                case "over" when source[index + 1] == "(":
                case "as" when source[index + 1] == "(" && withWindows.Contains(start):
                    windows.Add((NameAt(index - 1), NameAt(index + 2)));
                    break;
            }
        }

        HashSet<string> named = [.. windows.Select(window => window.Name).Where(name => name != ")")];
        HashSet<string> derived = [.. windows.Where(each => named.Contains(each.Base)).Select(each => each.Name)];
        HasWindowChain = windows.Any(window => window.Base != ")" && derived.Contains(window.Base));
    }

    /// <summary>A window extends one that extends another. DuckDB forgets the clauses of the first.</summary>
    public bool HasWindowChain { get; }

    /// <summary>A query whose place in the text is unknown counts as lateral, as all do in DuckDB.</summary>
    public bool IsLateral(JsonNode query)
    {
        if (FindToken(query) is not { } token)
        {
            return true;
        }

        int start = _starts[token];
        while (!_queries.Contains(start) || (start >= 0 && !BeginsQuery(start + 1)))
        {
            start = _starts[start];
        }

        while (_source[start - 1] == "(")
        {
            start--;
        }

        return _source[start - 1] is not ("from" or "join" or ",");
    }

    /// <summary>Returns the alias of a join with USING, followed by those of its columns. It can have none.</summary>
    public List<string> ReadAlias(JsonNode join)
    {
        int StartOf(JsonNode node) => _source.Find(node) is { } token ? _starts[token] : -1;
        int start = StartOf(join);
        if (_queries.Contains(start) || start == StartOf(join.Parent!))
        {
            return [];
        }

        int index = _ends[start] + (_source[_ends[start] + 1] == "as" ? 2 : 1);
        if (_source[index] is "" or ")" or "," or ";" || WordsAfterJoin.Contains(_source[index]))
        {
            return [];
        }

        List<string> names = [NameAt(index)];
        for (int end = _ends.GetValueOrDefault(index + 1); index + 2 < end; index += 2)
        {
            names.Add(NameAt(index + 2));
        }

        return names;
    }

    private bool BeginsQuery(int index) => _source[index] is "select" or "values" or "table" or "with" or "from" or "(";

    private string NameAt(int index) =>
        _source[index] is ['"', .. var quoted, '"'] ? quoted.Replace("\"\"", "\"") : _source[index];

    /// <summary>Returns a token of the first SELECT of a query, outside its subqueries.</summary>
    private int? FindToken(JsonNode? node) => node switch
    {
        JsonArray items => items.Select(FindToken).FirstOrDefault(token => token is not null),
        JsonObject item => _source.Find(item) ?? item
            .Where(field => field.Key is not ("cte_map" or "modifiers" or "subquery"))
            .Select(field => FindToken(field.Value)).FirstOrDefault(token => token is not null),
        _ => null,
    };
}
