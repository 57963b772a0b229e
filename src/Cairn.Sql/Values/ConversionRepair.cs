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

    private HashSet<int> _planned = [];

    public void Apply(JsonElement plan)
    {
        (List<PlanCast> casts, HashSet<long> locations) = PlanCast.ReadAll(plan);
        _planned = [.. locations.Where(tokens.ContainsKey).Select(location => tokens[location])];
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
    }

    private int? FindToken(long? location) => location is { } offset && tokens.TryGetValue(offset, out int index) ? index : null;

    private void RepairConstant(PlanCast cast, int index, bool isImplicit)
    {
        // A negative number has the location of its sign, and a cast from text to text leaves only its location in the plan.
        int operand = text.Word(index) switch
        {
            "-" => index + 1,
            "::" => index - 1,
            "cast" => index + 2,
            _ => index,
        };
        if (text.FindConstant(operand) is not { } value)
        {
            return;
        }

        if (cast.Target.Name == "FLOAT" && isImplicit && cast.IsCompared && risks.IsCompared(operand) && value.Number is { IsFloat: false })
        {
            Replace(operand, 1, $"CAST({SqlText.Text(value.Text)} AS DOUBLE)");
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

        int count = 1;
        while (text[(start ?? 0) + count] == "." && text.IsName((start ?? 0) + count + 1))
        {
            count += 2;
        }

        if (!cast.IsOfColumn || start is not { } first || !text.IsName(first) || text[first + count] == "(")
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

    /// <summary>Also replaces the copies of the expression, which the binder merges with the first, as in GROUP BY.</summary>
    private void Replace(int first, int count, string sql)
    {
        bool isOnTheLeft = text.FindComparison(first + count) is not null || text.Word(first + count) is "in" or "not" or "between";
        int from = isOnTheLeft ? 0 : -2;
        bool IsCopy(int index) => !_planned.Contains(index) && text[index - 1] != "."
            && Enumerable.Range(from, count + 2).All(offset => text.Word(index + offset) == text.Word(first + offset));
        foreach (int start in text.FindAll(text[first]).Where(IsCopy).Append(first))
        {
            for (int offset = 0; offset < count; offset++)
            {
                text.Replace(start + offset, offset == 0 ? sql : "");
            }
        }
    }
}
