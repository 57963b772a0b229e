using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Values;

/// <summary>Changes the tokens of one SELECT wherever its plan shows a conversion that would change a value.</summary>
/// <param name="text">Receives the changes.</param>
/// <param name="risks">The risks of the same text.</param>
/// <param name="tokens">The token at each offset of the plan. Other offsets belong to the definitions of views and macros.</param>
/// <param name="warn">Receives a warning for each conversion that cannot be repaired.</param>
internal sealed class ConversionRepair(StatementText text, ConversionRisks risks, Dictionary<long, int> tokens, Action<string> warn)
{
    private const string Remedy = "Add a cast to the type in which the values should be compared.";

    // A column's name has at most a catalog, a schema and a table before it.
    private const int MaxNameTokens = 7;

    // The replacement of each operand, by the operand together with the two tokens on the side of its operator.
    private readonly Dictionary<(string Tokens, int Count, bool IsOnTheLeft), string> _repaired = [];

    public void Apply(JsonElement plan)
    {
        (List<PlanCast> casts, HashSet<long> locations) = PlanCast.ReadAll(plan);
        foreach (PlanCast cast in casts)
        {
            int? at = FindToken(cast.Location);
            bool isImplicit = cast.Location is null || (at is { } index && text.Word(index) is not ("cast" or "try_cast" or "::"));
            if (cast.IsOfConstant && FindToken(cast.OperandLocation) is { } operand
                && (cast.Source.Name == "VARCHAR" || cast.Target.Name == "FLOAT"))
            {
                RepairConstant(cast, operand, isImplicit: at == operand);
            }
            else if (isImplicit && cast is { IsCompared: true, IsOfConstant: false, Source.Name: "VARCHAR" })
            {
                GuardText(cast, at);
            }
            else if (isImplicit && cast.Source.IsDecimal && cast.Target.IsDecimal && cast.Target.Scale < cast.Source.Scale)
            {
                warn($"Decimals with {cast.Source.Scale} places are rounded to {cast.Target.Scale}, because they are combined with larger "
                    + "numbers and no type holds both. Cast them to a common type.");
            }
        }

        RepairCopies([.. locations.Where(tokens.ContainsKey).Select(location => tokens[location])]);
    }

    private int? FindToken(long? location) => location is { } offset && tokens.TryGetValue(offset, out int index) ? index : null;

    private void RepairConstant(PlanCast cast, int index, bool isImplicit)
    {
        // A negative number has the location of its sign, and a text with a cast to text has that of the cast.
        int operand = text.Word(index) switch
        {
            "-" => index + 1,
            "::" => index - 1,
            "cast" => index + 2,
            _ => index,
        };
        while (operand != index && text[operand] is "(" or ")")
        {
            operand += Math.Sign(operand - index);
        }

        if (text.FindConstant(operand) is not { } value)
        {
            return;
        }

        if (cast.Target.Name == "FLOAT" && isImplicit && cast.IsCompared && risks.IsCompared(operand) && value.Number is { IsFloat: false })
        {
            Replace(operand, 1, StatementText.CastToken("DOUBLE"));
        }
        else if (value.FindReplacement(cast.Target, isImplicit, warn) is { } replacement)
        {
            if (operand != index && isImplicit && replacement[0] != '\'')
            {
                throw TableException.Invalid(
                    SqlCondition.UndefinedFunction, $"The text {value.Text} would be rounded to the type {cast.Target.Name}. {Remedy}");
            }

            Replace(operand, 1, replacement);
        }
    }

    /// <summary>Makes the statement fail at a text that would be rounded, as it does at a text that is no number at all.</summary>
    private void GuardText(PlanCast cast, int? start)
    {
        if (!cast.Target.IsInteger && !cast.Target.IsDecimal && cast.Target.Name != "DATE")
        {
            return;
        }

        int first = start ?? -1, count = 1;
        while (count < MaxNameTokens && text[first + count] == "." && text.IsName(first + count + 1))
        {
            count += 2;
        }

        if (!cast.IsOfColumn || !text.IsName(first) || text[first + count] is "(" or ".")
        {
            warn($"A text is rounded to the type {cast.Target.Name} before it is compared, so unequal values can match. {Remedy}");
            return;
        }

        string column = string.Concat(Enumerable.Range(first, count).Select(index => text[index]));
        string pattern = cast.Target.Name == "DATE" ? "[0-9][ T]+[0:.]*[1-9]" : $@"\.[0-9]{{{cast.Target.Scale}}}0*[1-9]|[0-9.][eE]-";
        string failure = SqlFailure.Raise(
            SqlCondition.InvalidText, $"A text in {column} would be rounded to the type {cast.Target.Name}. {Remedy}");
        Replace(first, count, $"CASE WHEN regexp_matches({column}, {SqlText.Text(pattern)}) THEN {failure} ELSE {column} END");
    }

    /// <summary>The binder merges equal aggregates and the expressions of GROUP BY, so the plan has only one of their copies.</summary>
    private void RepairCopies(HashSet<int> planned)
    {
        foreach (int count in _repaired.Keys.Select(key => key.Count).Distinct().ToArray())
        {
            for (int first = 0; first < text.Count; first++)
            {
                if (!planned.Contains(first) && text[first - 1] != "." && _repaired.TryGetValue(KeyOf(first, count), out string? sql))
                {
                    Replace(first, count, sql);
                }
            }
        }
    }

    private (string Tokens, int Count, bool IsOnTheLeft) KeyOf(int first, int count)
    {
        bool isOnTheLeft = text.FindComparison(first + count) is not null || text.Word(first + count) is "in" or "not" or "between";
        IEnumerable<string> words = Enumerable.Range(isOnTheLeft ? first : first - 2, count + 2).Select(text.Word);
        return (string.Join(' ', words), count, isOnTheLeft);
    }

    private void Replace(int first, int count, string sql)
    {
        _repaired[KeyOf(first, count)] = sql;
        for (int offset = 0; offset < count; offset++)
        {
            text.Replace(first + offset, offset == 0 ? sql : "");
        }
    }
}
