using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Conditions.Operands;

/// <summary>Text, with or without wildcards; case counts.</summary>
internal sealed class TextOperand(PolicyText text) : ConditionOperand
{
    public PolicyText Text => text;

    public override bool IsFixed => text.IsFixed;

    public static ConditionOperand? ParseEqual(string text, PolicyTextSyntax variables, out string? problem) =>
        PolicyText.Parse(text, variables, out problem) is { } parsed ? new TextOperand(parsed) : null;

    public static ConditionOperand? ParseLike(string text, PolicyTextSyntax variables, out string? problem) =>
        PolicyText.Parse(text, variables | PolicyTextSyntax.Wildcards, out problem) is { } parsed
            ? new TextOperand(parsed)
            : null;

    public override TextMatch Match(in ConditionValue value, int index, in AccessRequest request) =>
        text.Match(value.GetText(index), request);
}
