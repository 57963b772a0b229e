using System.Text;

namespace Cairn.Cli.Transfers;

/// <summary>
/// One pattern with the wildcards of the AWS CLI: *, ?, [a-z] and [!a-z]. All of them match slashes too.
/// </summary>
/// <remarks>
/// Outside a class, a backslash makes the next character literal. A bracket that is never closed is literal.
/// </remarks>
internal sealed class NamePattern
{
    /// <summary>One test for each character of a name. Null stands for an asterisk.</summary>
    private readonly List<Predicate<Rune>?> _steps = [];

    public NamePattern(string text)
    {
        Rune[] letters = [.. text.EnumerateRunes()];
        for (int index = 0; index < letters.Length; index++)
        {
            switch (letters[index].Value)
            {
                case '*':
                    _steps.Add(null);
                    break;
                case '?':
                    _steps.Add(_ => true);
                    break;
                case '[' when FindClassEnd(letters, index) is > 0 and var end:
                    _steps.Add(ParseClass(letters[(index + 1)..end]));
                    index = end;
                    break;
                case '\\' when index + 1 < letters.Length:
                    index++;
                    _steps.Add(letters[index].Equals);
                    break;
                default:
                    _steps.Add(letters[index].Equals);
                    break;
            }
        }
    }

    public bool Matches(ReadOnlySpan<char> name)
    {
        // After a mismatch, only the latest asterisk has to take another character, so no input takes exponential time.
        int step = 0;
        int stepAfterStar = -1;
        ReadOnlySpan<char> nameAfterStar = default;
        while (!name.IsEmpty)
        {
            if (step < _steps.Count && _steps[step] is null)
            {
                step++;
                stepAfterStar = step;
                nameAfterStar = name;
            }
            else if (step < _steps.Count && _steps[step]!(Take(ref name)))
            {
                step++;
            }
            else if (stepAfterStar >= 0)
            {
                Take(ref nameAfterStar);
                name = nameAfterStar;
                step = stepAfterStar;
            }
            else
            {
                return false;
            }
        }

        return _steps.FindIndex(step, test => test is not null) < 0;
    }

    /// <summary>Whether the pattern is certain to match every name that starts with the prefix.</summary>
    public bool MatchesAllBelow(string prefix) => _steps is [.., null] && Matches(prefix);

    /// <summary>Whether the pattern can match a name that starts with the prefix and is longer.</summary>
    public bool MayMatchBelow(string prefix)
    {
        int step = 0;
        foreach (Rune letter in prefix.EnumerateRunes())
        {
            if (step == _steps.Count || _steps[step]?.Invoke(letter) == false)
            {
                return false;
            }

            if (_steps[step] is null)
            {
                return true;
            }

            step++;
        }

        return step < _steps.Count;
    }

    private static Rune Take(ref ReadOnlySpan<char> text)
    {
        _ = Rune.DecodeFromUtf16(text, out Rune letter, out int length);
        text = text[length..];
        return letter;
    }

    /// <summary>The first member of a class may be a closing bracket, so a class is never empty.</summary>
    private static int FindClassEnd(Rune[] letters, int start)
    {
        bool isNegated = letters.ElementAtOrDefault(start + 1).Value == '!';
        int secondMember = start + (isNegated ? 3 : 2);
        return secondMember < letters.Length ? Array.IndexOf(letters, new Rune(']'), secondMember) : -1;
    }

    private static Predicate<Rune> ParseClass(Rune[] members)
    {
        bool isNegated = members[0].Value == '!';
        List<(Rune First, Rune Last)> ranges = [];
        for (int index = isNegated ? 1 : 0; index < members.Length;)
        {
            int last = index + 2 < members.Length && members[index + 1].Value == '-' ? index + 2 : index;
            ranges.Add((members[index], members[last]));
            index = last + 1;
        }

        return letter => ranges.Exists(range => range.First <= letter && letter <= range.Last) != isNegated;
    }
}
