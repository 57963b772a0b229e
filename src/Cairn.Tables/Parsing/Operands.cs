using static Cairn.Tables.Parsing.SqlNode;

namespace Cairn.Tables.Parsing;

/// <summary>Finds the end of an operand that has no operator outside its brackets.</summary>
/// <remarks>Each method takes the index of the first node, and returns the index after the last one.</remarks>
internal static class Operands
{
    /// <summary>Skips a literal, a parameter, a name, a call or brackets. It skips nothing of any other node.</summary>
    public static int Skip(List<SqlNode> nodes, int index)
    {
        SqlNode first = At(nodes, index);
        SqlNode second = At(nodes, index + 1);
        if (first.IsName)
        {
            bool isKeyword = Grammar.IsSeparator(first.Word) && second.Text is not ("." or "->" or "->>");
            return isKeyword ? index : SkipSelectors(nodes, SkipNamed(nodes, index));
        }

        if (first.IsString)
        {
            return SkipSelectors(nodes, SkipStrings(nodes, index));
        }

        if (first.Text is "#" or "?" && second.IsNumber)
        {
            return SkipSelectors(nodes, index + 2);
        }

        bool isOperand = first.IsNumber || first.Closing.Length > 0 || first.Text is "*" or "?" or ['$', ..];
        return isOperand ? SkipSelectors(nodes, index + 1) : index;
    }

    /// <summary>Skips subscripts, fields, and calls in the form x.lower().</summary>
    public static int SkipSelectors(List<SqlNode> nodes, int index)
    {
        while (true)
        {
            if (At(nodes, index).Text == "[")
            {
                index++;
            }
            else if (At(nodes, index).Text == "." && At(nodes, index + 1) is { IsName: true } or { Text: "*" })
            {
                index = SkipArguments(nodes, index + 2);
            }
            else
            {
                return index;
            }
        }
    }

    public static int SkipName(List<SqlNode> nodes, int index)
    {
        while (At(nodes, index + 1).Text == "." && At(nodes, index + 2).IsName)
        {
            index += 2;
        }

        return Math.Min(index + 1, nodes.Count);
    }

    public static int SkipType(List<SqlNode> nodes, int index)
    {
        index += At(nodes, index).Word == "national" && At(nodes, index + 1).Word is "char" or "character" ? 1 : 0;
        bool isInterval = At(nodes, index).Word == "interval";
        index = SkipName(nodes, index);
        index += At(nodes, index).Word is "precision" or "varying" ? 1 : 0;
        index += At(nodes, index).Text == "(" ? 1 : 0;
        index += At(nodes, index).Word is "with" or "without" && At(nodes, index + 2).Word == "zone" ? 3 : 0;
        index = isInterval ? SkipUnits(nodes, index) : index;
        index += At(nodes, index).Word == "array" ? 1 : 0;
        while (At(nodes, index).Text == "[")
        {
            index++;
        }

        return index;
    }

    private static int SkipNamed(List<SqlNode> nodes, int index)
    {
        string word = nodes[index].Word;
        SqlNode second = At(nodes, index + 1);
        if (word == "interval" && (second.IsNumber || second.IsString || second.Text == "("))
        {
            return SkipUnits(nodes, SkipStrings(nodes, index + 2));
        }

        if (word == "map" && second.Text == "{")
        {
            return index + 2;
        }

        int literal = SkipType(nodes, index);
        return At(nodes, literal).IsString ? SkipStrings(nodes, literal) : SkipArguments(nodes, index + 1);
    }

    /// <summary>A string continues in another one after a line break.</summary>
    private static int SkipStrings(List<SqlNode> nodes, int index)
    {
        while (At(nodes, index).IsString)
        {
            index++;
        }

        return index;
    }

    private static int SkipUnits(List<SqlNode> nodes, int index)
    {
        if (!Grammar.IsIntervalUnit(At(nodes, index).Word))
        {
            return index;
        }

        return index + (At(nodes, index + 1).Word == "to" && Grammar.IsIntervalUnit(At(nodes, index + 2).Word) ? 3 : 1);
    }

    private static int SkipArguments(List<SqlNode> nodes, int index)
    {
        if (At(nodes, index).Text != "(")
        {
            return index;
        }

        index++;
        index += At(nodes, index).Word == "within" && At(nodes, index + 2).Text == "(" ? 3 : 0;
        index += At(nodes, index).Word == "filter" && At(nodes, index + 1).Text == "(" ? 2 : 0;
        index += At(nodes, index).Word == "export_state" ? 1 : 0;
        return index + (At(nodes, index).Word == "over" && index + 1 < nodes.Count ? 2 : 0);
    }
}
