using System.Text.Json;
using Cairn.Security.Policies.Conditions;
using Cairn.Security.Policies.Conditions.Operands;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Documents;

/// <summary>Reads the Condition element of a statement.</summary>
/// <param name="where">Begins the sentence of a refusal.</param>
/// <param name="variables">Whether the version of the language has variables.</param>
/// <param name="problems">Takes what is wrong.</param>
internal sealed class ConditionReader(string where, PolicyTextSyntax variables, PolicyProblems problems)
{
    /// <summary>The principals of the statement if it is in a trust policy, which has additional keys.</summary>
    public PrincipalSet? Trusted { get; init; }

    public List<Condition> Read(JsonElement json)
    {
        var conditions = new List<Condition>();
        foreach ((string name, JsonElement keys) in ElementReader.ReadObject(json, where, null, problems) ?? [])
        {
            ConditionOperator? comparison = ConditionOperators.Find(
                name, out ConditionQuantifier quantifier, out bool ifExists);
            if (comparison is null && name != ConditionOperators.Null)
            {
                problems.Add($"{where} has the operator {name}, which does not exist{ConditionOperators.Suggest(name)}");
                return conditions;
            }

            var seen = new HashSet<ConditionKeyUse>();
            foreach ((string key, JsonElement values) in
                ElementReader.ReadObject(keys, $"{where} {name}", null, problems) ?? [])
            {
                if (ReadKey($"{where} {name}", comparison, key, values) is not { } condition)
                {
                    return conditions;
                }

                if (!seen.Add(condition.Key))
                {
                    problems.Add($"{where} {name} has {key} twice; combine its values into one list.");
                }

                conditions.Add(condition with { Quantifier = quantifier, IfExists = ifExists });
            }
        }

        return conditions;
    }

    private ConditionKeyUse? FindTrustKey(string name) => Trusted is null
        ? null
        : TrustKeys.Find(name, Trusted.Principals.Where(one => one.IsProvider).Select(one => one.Name));

    private Condition? ReadKey(string place, ConditionOperator? comparison, string name, JsonElement values)
    {
        ConditionKeyUse? key = ConditionKeys.Find(name, out string? problem) ?? FindTrustKey(name);
        if (key is null)
        {
            problems.Add($"{place} {problem}");
            return null;
        }

        if (comparison?.Compares(key.Key.Type) == false)
        {
            problems.Add($"{place} cannot compare {name}; use an operator for that key's type, or a string operator.");
            return null;
        }

        OperandParser parse = comparison?.Parse ?? FlagOperand.Parse;
        var operands = new List<ConditionOperand>();
        foreach (string text in ElementReader.ReadTexts(values, $"{place} {name}", takesValues: true, problems))
        {
            if (parse(text, variables, out problem) is not { } operand)
            {
                problems.Add($"{place} compares {name} with {text}, which {problem}");
                return null;
            }

            operands.Add(operand);
        }

        return new Condition(key, comparison, [.. operands]);
    }
}
