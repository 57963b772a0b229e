using System.IO.Enumeration;

namespace Cairn.Cli.Transfers;

/// <summary>The --include and --exclude patterns of a command, in the order in which they were given.</summary>
/// <remarks>
/// The last pattern that matches decides, as in the AWS CLI. If the first pattern is an --include, names that match no pattern are
/// excluded, as in s5cmd. The AWS CLI includes them, so that "rm --include" would delete everything.
/// </remarks>
internal sealed class NameFilter((string Pattern, bool IsIncluded)[] rules)
{
    /// <summary>Refuses the AWS CLI's character classes. Taken literally, they would not protect the names that they exclude.</summary>
    public static string CheckPattern(string pattern)
    {
        for (int index = 0; index < pattern.Length; index += pattern[index] == '\\' ? 2 : 1)
        {
            if (pattern[index] == '[')
            {
                throw new UsageException(@"patterns do not support classes such as [a-z]; use several patterns, or \[ for a bracket");
            }
        }

        return pattern;
    }

    public bool Includes(string name)
    {
        bool isIncluded = rules is not [(_, true), ..];
        foreach ((string pattern, bool verdict) in rules)
        {
            isIncluded = Matches(pattern, name) ? verdict : isIncluded;
        }

        return isIncluded;
    }

    /// <summary>Whether every name with this prefix is certain to be excluded, so that its folder does not have to be read.</summary>
    public bool ExcludesAllBelow(string prefix) => Enumerable.Reverse(rules).TakeWhile(rule => !rule.IsIncluded)
        .Any(rule => rule.Pattern is "*" or [.., not '\\', '*'] && Matches(rule.Pattern, prefix));

    private static bool Matches(string pattern, string name)
    {
        // .NET ignores escapes in a pattern whose only wildcard is a leading asterisk. A second asterisk avoids that shortcut.
        if (pattern.StartsWith('*') && pattern.Contains('\\', StringComparison.Ordinal))
        {
            pattern = "*" + pattern;
        }

        return pattern == "*" || FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
    }
}
