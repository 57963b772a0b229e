using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Text;

/// <summary>A type as DuckDB describes it, divided into its parts.</summary>
/// <param name="Name">STRUCT, LIST or MAP, or the complete name of any other type.</param>
/// <param name="Members">The fields of a structure, the element of a list, or the key and value of a map.</param>
internal sealed record TypeTree(string Name, IReadOnlyList<(string Name, TypeTree Type)> Members)
{
    public const string Struct = "STRUCT";
    public const string List = "LIST";
    public const string Map = "MAP";

    // Any user can supply a type, and the methods of this class are recursive.
    private const int MaxDepth = 200;

    public bool IsScalar => Members.Count == 0;

    /// <summary>The types that have no members.</summary>
    public IEnumerable<string> Leaves => IsScalar ? [Name] : Members.SelectMany(member => member.Type.Leaves);

    public bool HasFloats => Leaves.Any(IsFloat);

    public static bool IsFloat(string name) => name is "FLOAT" or "DOUBLE";

    public static TypeTree Scalar(string name) => new(name, []);

    /// <exception cref="TableException">Invalid: the type is nested too deeply.</exception>
    public static TypeTree Parse(string text) => Parse(text, 0);

    public TypeTree? FindMember(string name) =>
        Members.FirstOrDefault(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Type;

    public TypeTree ReplaceLeaves(Func<string, string> replace) => IsScalar
        ? Scalar(replace(Name))
        : new(Name, [.. Members.Select(member => (member.Name, member.Type.ReplaceLeaves(replace)))]);

    /// <summary>Writes the SQL that converts a value of this type. Fields that the value lacks become NULL.</summary>
    /// <param name="value">SQL for the value.</param>
    /// <param name="target">The type of the result.</param>
    /// <param name="convert">Converts a part whose two types differ and are not containers of the same kind.</param>
    /// <param name="depth">Keeps the parameters of nested lambdas apart.</param>
    public string ConvertTo(
        string value, TypeTree target, Func<string, TypeTree, TypeTree, string> convert, int depth = 0)
    {
        if (ToString() == target.ToString())
        {
            return value;
        }

        if (IsScalar || Name != target.Name)
        {
            return convert(value, this, target);
        }

        string item = $"item{depth}";
        string Part(string sql, int index) =>
            Members[index].Type.ConvertTo(sql, target.Members[index].Type, convert, depth + 1);
        return Name switch
        {
            List => $"list_transform({value}, lambda {item}: {Part(item, 0)})",
            Map => $"map_from_entries(list_transform(map_entries({value}), lambda {item}: "
                + $"struct_pack(key := {Part($"({item}).key", 0)}, value := {Part($"({item}).value", 1)})))",
            _ => $"CASE WHEN {value} IS NOT NULL THEN struct_pack({SqlText.List(target.Members.Select(Field))}) END",
        };

        string Field((string Name, TypeTree Type) member)
        {
            string own = $"struct_extract({value}, {SqlText.Text(member.Name)})";
            string? converted = FindMember(member.Name)?.ConvertTo(own, member.Type, convert, depth);
            return $"{SqlText.Name(member.Name)} := {converted ?? $"NULL::{member.Type}"}";
        }
    }

    public override string ToString() => Name switch
    {
        _ when IsScalar => Name,
        List => $"{Members[0].Type}[]",
        Map => $"MAP({Members[0].Type}, {Members[1].Type})",
        _ => $"STRUCT({SqlText.List(Members.Select(member => $"{SqlText.Name(member.Name)} {member.Type}"))})",
    };

    private static TypeTree Parse(ReadOnlySpan<char> text, int depth)
    {
        if (depth > MaxDepth)
        {
            throw TableException.LimitExceeded($"A column is nested more than {MaxDepth} levels deep. "
                + "Choose other columns with the option columns, or load the file with cairn sql import.");
        }

        if (text.EndsWith("[]"))
        {
            return new(List, [("element", Parse(text[..^2], depth + 1))]);
        }

        if (text.StartsWith("MAP(") && text.EndsWith(')') && Split(text["MAP(".Length..^1]) is [var key, var entry])
        {
            return new(Map, [("key", Parse(key, depth + 1)), ("value", Parse(entry, depth + 1))]);
        }

        if (text.StartsWith("STRUCT(") && text.EndsWith(')'))
        {
            return new(Struct, Split(text["STRUCT(".Length..^1]).ConvertAll(field => ParseField(field, depth + 1)));
        }

        return Scalar(text.ToString());
    }

    private static (string Name, TypeTree Type) ParseField(string text, int depth)
    {
        int end = FindOutermost(text, ' ');
        string name = end < 0 ? "" : text[..end];
        if (name is ['"', .. var quoted, '"'])
        {
            name = quoted.Replace("\"\"", "\"", StringComparison.Ordinal);
        }

        return (name, Parse(text.AsSpan(end + 1), depth));
    }

    private static List<string> Split(ReadOnlySpan<char> text)
    {
        List<string> parts = [];
        while (FindOutermost(text, ',') is >= 0 and var end)
        {
            parts.Add(text[..end].ToString());
            text = text[(end + 1)..].TrimStart(' ');
        }

        parts.Add(text.ToString());
        return parts;
    }

    /// <summary>Finds the first occurrence of a character outside quotes and parentheses, or returns -1.</summary>
    private static int FindOutermost(ReadOnlySpan<char> text, char wanted)
    {
        char? quote = null;
        int depth = 0;
        for (int index = 0; index < text.Length; index++)
        {
            char next = text[index];
            if (quote is not null)
            {
                quote = next == quote ? null : quote;
            }
            else if (next is '"' or '\'')
            {
                quote = next;
            }
            else if (next is '(' or ')')
            {
                depth += next == '(' ? 1 : -1;
            }
            else if (next == wanted && depth == 0)
            {
                return index;
            }
        }

        return -1;
    }
}
