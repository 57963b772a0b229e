using Cairn.Security.Policies.Conditions;

namespace Cairn.Security.Policies.Patterns;

/// <summary>A string of a policy that may have wildcards and variables.</summary>
/// <remarks>
/// Invariants: the value of a variable is taken literally. An asterisk in the name of a user is no wildcard.
/// </remarks>
internal sealed class PolicyText
{
    private readonly PatternPart[] _parts;

    /// <summary>Null when variables have to be replaced first.</summary>
    private readonly WildcardPattern? _pattern;

    private PolicyText(PatternPart[] parts)
    {
        _parts = parts;
        HasVariables = parts.Any(part => part.Kind == PatternPartKind.Variable);
        _pattern = HasVariables ? null : new WildcardPattern(parts);
    }

    public IReadOnlyList<PatternPart> Parts => _parts;

    public bool HasVariables { get; }

    /// <summary>Whether it stands for exactly one text, whoever asks.</summary>
    public bool IsFixed => !HasVariables && !_parts.Any(part => part.IsWildcard);

    /// <summary>Reads a string of a policy.</summary>
    /// <param name="text">As the policy has it.</param>
    /// <param name="syntax">What in it has a meaning.</param>
    /// <param name="problem">What is wrong with it, and the way out; null when nothing is.</param>
    public static PolicyText? Parse(string text, PolicyTextSyntax syntax, out string? problem)
    {
        var parts = new List<PatternPart>();
        int literal = 0;
        int position = 0;
        problem = null;
        while (position < text.Length)
        {
            PatternPart? part = ReadPart(text, position, syntax, out int length, out problem);
            if (problem is not null)
            {
                return null;
            }

            if (part is { } found)
            {
                AddLiteral(parts, text[literal..position]);
                if (found.Kind == PatternPartKind.Literal)
                {
                    AddLiteral(parts, found.Text!);
                }
                else
                {
                    parts.Add(found);
                }

                literal = position + length;
            }

            position += length;
        }

        AddLiteral(parts, text[literal..]);
        return new PolicyText([.. parts]);
    }

    public TextMatch Match(ReadOnlySpan<char> text, in AccessRequest request)
    {
        if (_pattern is not null)
        {
            return _pattern.IsMatch(text) ? TextMatch.Yes : TextMatch.No;
        }

        // Up to the first wildcard piece by piece: that decides nearly always, without memory from the heap.
        int index = 0;
        while (index < _parts.Length && !_parts[index].IsWildcard)
        {
            if (GetText(_parts[index++], request) is not { } expected)
            {
                return TextMatch.Unresolved;
            }

            if (!text.StartsWith(expected.AsSpan()))
            {
                return TextMatch.No;
            }

            text = text[expected.Length..];
        }

        if (index == _parts.Length)
        {
            return text.IsEmpty ? TextMatch.Yes : TextMatch.No;
        }

        if (index == _parts.Length - 1 && _parts[index].Kind == PatternPartKind.AnyText)
        {
            return TextMatch.Yes;
        }

        return Resolve(_parts.AsSpan(index), request) is { } rest
            ? new WildcardPattern(rest).IsMatch(text) ? TextMatch.Yes : TextMatch.No
            : TextMatch.Unresolved;
    }

    /// <summary>The text that it stands for; null when a variable has no value. Only for one without wildcards.</summary>
    public string? GetText(in AccessRequest request) =>
        Resolve(_parts, request) is { } parts ? string.Concat(parts.Select(part => part.Text)) : null;

    /// <summary>Replaces the variables with their values in lowercase. If one has no value, the text stays as it is.</summary>
    public PolicyText ResolveInLowercase(in AccessRequest request) => HasVariables && Resolve(_parts, request) is { } parts
        ? new([.. parts.Select(part => part with { Text = part.Text?.ToLowerInvariant() })])
        : this;

    /// <summary>Returns the text before the first wildcard, or before the first variable that has no value.</summary>
    public (string Start, PatternShape Shape) Split(in AccessRequest request)
    {
        string start = "";
        for (int index = 0; index < _parts.Length; index++)
        {
            if (_parts[index].IsWildcard)
            {
                bool isPrefix = _parts.Skip(index).All(part => part.Kind == PatternPartKind.AnyText);
                return (start, isPrefix ? PatternShape.Prefix : PatternShape.Irregular);
            }

            if (GetText(_parts[index], request) is not { } text)
            {
                return (start, PatternShape.Prefix);
            }

            start += text;
        }

        return (start, PatternShape.Exact);
    }

    private static void AddLiteral(List<PatternPart> parts, string text)
    {
        if (text.Length == 0)
        {
            return;
        }

        if (parts is [.., { Kind: PatternPartKind.Literal } last])
        {
            parts[^1] = last with { Text = last.Text + text };
            return;
        }

        parts.Add(new PatternPart(PatternPartKind.Literal, text));
    }

    /// <summary>The wildcard or variable at a position; null for a character that stands for itself.</summary>
    private static PatternPart? ReadPart(
        string text, int position, PolicyTextSyntax syntax, out int length, out string? problem)
    {
        length = 1;
        problem = null;
        if (syntax.HasFlag(PolicyTextSyntax.Wildcards) && text[position] is '*' or '?')
        {
            return new PatternPart(text[position] == '*' ? PatternPartKind.AnyText : PatternPartKind.AnyCharacter);
        }

        if (!syntax.HasFlag(PolicyTextSyntax.Variables)
            || !text.AsSpan(position).StartsWith("${", StringComparison.Ordinal))
        {
            return null;
        }

        int end = text.IndexOf('}', position);
        if (end < 0)
        {
            problem = "opens a variable with ${ but does not close it with }; write ${$}{ for the literal characters";
            return null;
        }

        length = end - position + 1;
        return ReadVariable(text[(position + 2)..end], out problem);
    }

    private static PatternPart? ReadVariable(string inside, out string? problem)
    {
        problem = null;
        if (inside is "*" or "?" or "$")
        {
            return new PatternPart(PatternPartKind.Literal, inside);
        }

        int comma = inside.IndexOf(',', StringComparison.Ordinal);
        string name = (comma < 0 ? inside : inside[..comma]).Trim();
        string? value = comma < 0 ? null : inside[(comma + 1)..].Trim();
        if (value is not null && (value.Length < 2 || value[0] != '\'' || value[^1] != '\''))
        {
            problem = $"has a variable whose default is not in single quotes; write ${{{name}, 'text'}}";
            return null;
        }

        ConditionKeyUse? key = ConditionKeys.Find(name, out problem);
        if (key is null)
        {
            return null;
        }

        if (key.Key.IsList)
        {
            problem = $"uses the multivalued key {name} as a variable; compare it in a Condition instead";
            return null;
        }

        return new PatternPart(PatternPartKind.Variable, value?[1..^1], key);
    }

    /// <summary>Pieces with the values of variables in their place; null when one has no value.</summary>
    private static PatternPart[]? Resolve(ReadOnlySpan<PatternPart> parts, in AccessRequest request)
    {
        PatternPart[] resolved = parts.ToArray();
        foreach (ref PatternPart part in resolved.AsSpan())
        {
            if (part.Kind == PatternPartKind.Variable)
            {
                part = new PatternPart(PatternPartKind.Literal, GetText(part, request));
                if (part.Text is null)
                {
                    return null;
                }
            }
        }

        return resolved;
    }

    /// <summary>What a literal or a variable stands for; null when the variable has no value and no default.</summary>
    private static string? GetText(in PatternPart part, in AccessRequest request)
    {
        ConditionValue value = part.Key?.Read(request) ?? default;
        return value.Count > 0 ? value.GetText(0) : part.Text;
    }
}
