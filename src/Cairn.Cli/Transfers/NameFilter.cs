namespace Cairn.Cli.Transfers;

/// <summary>The --include and --exclude patterns of a command, in the order in which they were given.</summary>
/// <remarks>
/// The last pattern that matches decides, as in the AWS CLI. If the first pattern is an --include, names that match no
/// pattern are excluded, as in s5cmd. The AWS CLI includes them, so that "rm --include" would delete everything.
/// Invariants: the verdict depends only on the name, so both sides of a sync exclude the same names.
/// </remarks>
/// <param name="rules">The patterns.</param>
/// <param name="folder">
/// The full path of the local folder that holds the names, with a slash at its end. A pattern that starts with a slash
/// is matched against the full path of a name. It is empty if there is no such folder.
/// </param>
internal sealed class NameFilter((string Pattern, bool IsIncluded)[] rules, string folder = "")
{
    private readonly (NamePattern Pattern, string Root, bool IsIncluded)[] _lastFirst =
        [.. Enumerable.Reverse(rules).Select(rule => Compile(rule.Pattern, rule.IsIncluded, folder))];

    public IReadOnlyList<(string Pattern, bool IsIncluded)> Rules => rules;

    /// <summary>Returns the same rules for the names in another folder.</summary>
    public NameFilter Below(string otherFolder) => new(rules, otherFolder);

    public bool Includes(string name)
    {
        foreach ((NamePattern pattern, string root, bool isIncluded) in _lastFirst)
        {
            if (pattern.Matches(root + name))
            {
                return isIncluded;
            }
        }

        return rules is not [(_, true), ..];
    }

    /// <summary>
    /// Whether every name with this prefix is certain to be excluded, so that its folder is not read.
    /// </summary>
    public bool ExcludesAllBelow(string prefix) =>
        _lastFirst.TakeWhile(rule => !rule.IsIncluded).Any(rule => rule.Pattern.MatchesAllBelow(rule.Root + prefix));

    /// <summary>
    /// Removes the folder from the start of a pattern. Brackets in the folder's own path are no wildcards.
    /// </summary>
    public static string MakeRelative(string pattern, string folder) =>
        pattern.StartsWith(folder, StringComparison.Ordinal) ? pattern[folder.Length..] : pattern;

    private static (NamePattern, string, bool) Compile(string pattern, bool isIncluded, string folder)
    {
        string relative = MakeRelative(pattern, folder);
        return (new NamePattern(relative), relative.StartsWith('/') ? folder : "", isIncluded);
    }
}
