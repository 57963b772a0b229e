using System.Net;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Client.S3;
using Cairn.Primitives.Files;

namespace Cairn.Cli.Commands.Objects;

/// <summary>
/// Finds the patterns that cannot match a file. A command that deletes refuses them, and others warn.
/// </summary>
/// <remarks>
/// Purpose: such an --exclude protects nothing, although it looks as if it did. A pattern that merely has no match
/// today, such as *.tmp, is not reported.
/// Invariants: the check runs before the command changes anything, and in a dry run too.
/// </remarks>
internal static class PatternGuard
{
    public const string AllowOption = "--allow-unmatched-patterns";

    private const string WriteRelative = "write the path as it continues below the source";

    /// <summary>
    /// Checks the patterns against the folders that the command lists, and binds them to the local one.
    /// </summary>
    public static async Task ApplyToTreesAsync(ObjectSession session, Operand[] sides, bool deletes)
    {
        string folder = Array.Find(sides, side => side.IsLocal)?.FullFolder ?? "";
        session.Options = session.Options with { Filter = session.Options.Filter.Below(folder) };
        foreach ((string pattern, bool isIncluded) in session.Options.Filter.Rules)
        {
            string? problem = FindWindowsPath(pattern, folder, session.Options.Files.Names)
                ?? FindImpossiblePath(pattern, folder)
                ?? await FindRepeatedPathAsync(session, sides, pattern)
                ?? await FindBareFolderAsync(session, sides, NameFilter.MakeRelative(pattern, folder), isIncluded);
            Report(session, pattern, problem, deletes);
        }
    }

    /// <summary>Returns the single files or objects that the patterns include, and names the others.</summary>
    public static Operand[] SelectFiles(ObjectSession session, Operand[] files, bool deletes)
    {
        NameFilter filter = session.Options.Filter;
        foreach ((string pattern, _) in filter.Rules)
        {
            string?[] problems =
            [
                .. files.Select(file => file.Parent.FullFolder).Select(folder =>
                    FindWindowsPath(pattern, folder, session.Options.Files.Names)
                        ?? FindImpossibleName(pattern, folder)),
            ];
            Report(session, pattern, problems.Contains(null) ? null : problems[0], deletes);
        }

        Operand[] included = [.. files.Where(file => filter.Below(file.Parent.FullFolder).Includes(file.Name))];
        if (included.Length == 0)
        {
            session.Report.Warn("found nothing to do, because the patterns exclude every source");
        }

        return included;
    }

    /// <summary>Returns why the form of a pattern rules out every file, or null.</summary>
    /// <param name="pattern">The pattern as it was given.</param>
    /// <param name="folder">The full path of the local folder, or nothing if only buckets are listed.</param>
    public static string? FindImpossiblePath(string pattern, string folder)
    {
        string relative = NameFilter.MakeRelative(pattern, folder);
        if (pattern.Length == 0)
        {
            return "it is empty";
        }

        if (pattern.EndsWith('/'))
        {
            return FindImpossiblePath(pattern + "*", folder)
                ?? "it ends with a slash; add * to match a folder's contents";
        }

        string[] segments = relative.Split('/');
        if (segments is [[not '*', .., ':'], "", ..])
        {
            return $"it is a URL; {WriteRelative}";
        }

        if (segments is ["~", _, ..])
        {
            return $"~ is not expanded in a pattern; {WriteRelative}";
        }

        if (segments[0].Length == 0)
        {
            if (folder.Length == 0 || !new NamePattern(relative).MayMatchBelow(folder))
            {
                return $"it is a full path outside {(folder.Length == 0 ? "the bucket" : folder)}; {WriteRelative}";
            }

            segments = segments[1..];
        }

        // Keys can have such segments, and a pattern such as *//* is the way to find them.
        bool searchesKeys = folder.Length == 0 && relative.StartsWith('*');
        if (!searchesKeys && Array.Exists(segments, segment => segment is "" or "." or ".."))
        {
            return $"it has a double slash, or . or .. as a segment; {WriteRelative}";
        }

        return null;
    }

    /// <summary>Returns why a pattern that is written like a Windows path does not match that path, or null.</summary>
    public static string? FindWindowsPath(string pattern, string folder, FileNameRules names)
    {
        if (!names.IsWindows)
        {
            return null;
        }

        // Brackets are the only wildcards that a name on Windows can contain, so nothing else needs an escape.
        string relative = NameFilter.MakeRelative(pattern, folder);
        if (relative.Split('\\').Skip(1).Any(escaped => escaped is not ['[' or ']', ..]))
        {
            return "a backslash escapes the next character; separate folders with /";
        }

        return Operand.HasDrive(relative) ? $"it starts with a drive; {WriteRelative}" : null;
    }

    private static string? FindImpossibleName(string pattern, string folder)
    {
        if (FindImpossiblePath(pattern, folder) is { } problem)
        {
            return problem;
        }

        // A slash behind a bracket may be a member of a class.
        string[] segments = NameFilter.MakeRelative(pattern, folder).Split('/');
        bool hasFolder = segments is [{ Length: > 0 } first, _, ..] && !first.Contains('[', StringComparison.Ordinal);
        return hasFolder ? "it has a slash, but without --recursive only the name of a source is matched" : null;
    }

    private static void Report(ObjectSession session, string pattern, string? problem, bool deletes)
    {
        if (problem is null || session.AllowsUnmatchedPatterns)
        {
            return;
        }

        string message = $"the pattern '{pattern}' cannot match a file, because {problem}";
        if (deletes)
        {
            throw new UsageException($"{message}. Nothing was changed; to run the command as it is, add {AllowOption}");
        }

        session.Report.Warn(message);
    }

    /// <summary>Finds a pattern such as logs/keep/* for s3://bucket/logs, unless there is a folder logs/logs.</summary>
    private static async Task<string?> FindRepeatedPathAsync(ObjectSession session, Operand[] sides, string pattern)
    {
        string? repeated = sides.SelectMany(ListPathEndings).FirstOrDefault(
            ending => pattern.StartsWith(ending, StringComparison.Ordinal));
        if (repeated is null || await FindOnAnySideAsync(session, sides, repeated) != false)
        {
            return null;
        }

        return $"it repeats {repeated} from the source or the target; write '{pattern[repeated.Length..]}'";
    }

    /// <summary>
    /// Finds an exclusion that names a folder. Unlike in rsync or Git, it does not cover the folder's contents.
    /// </summary>
    private static async Task<string?> FindBareFolderAsync(
        ObjectSession session, Operand[] sides, string name, bool isIncluded)
    {
        if (isIncluded || name.AsSpan().ContainsAny(@"*?[\") || name.StartsWith('/')
            || session.Options.Filter.ExcludesAllBelow(name + "/")
            || await FindOnAnySideAsync(session, sides, name + "/") != true
            || await FindOnAnySideAsync(session, sides, name) != false)
        {
            return null;
        }

        return $"it names a folder; write '{name}/*' to match its contents";
    }

    private static IEnumerable<string> ListPathEndings(Operand side)
    {
        string path = side.IsLocal ? side.FullFolder : $"/{side.Bucket}/{side.Prefix}";
        return Enumerable.Range(1, path.Length - 1)
            .Where(start => path[start - 1] == '/').Select(start => path[start..]);
    }

    /// <summary>Looks for a file, or for a folder if the name ends with a slash.</summary>
    /// <returns>Null if a server has refused the listing.</returns>
    private static async Task<bool?> FindOnAnySideAsync(ObjectSession session, Operand[] sides, string name)
    {
        try
        {
            foreach (Operand side in sides)
            {
                if (await HasAsync(session, side, name))
                {
                    return true;
                }
            }

            return false;
        }
        catch (S3Exception denied) when (denied.Status == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    private static async Task<bool> HasAsync(ObjectSession session, Operand side, string name)
    {
        bool isFolder = name.EndsWith('/');
        if (side.IsLocal)
        {
            return isFolder ? Directory.Exists(side.FullFolder + name) : File.Exists(side.FullFolder + name);
        }

        S3Location location = session.Locate(side) with { Prefix = side.Prefix + name, PageSize = 1 };
        S3ListedObject? first = await location.ListAsync(session.Token).FirstOrDefaultAsync(session.Token);
        return first is not null && (isFolder || first.Key.Length == 0);
    }
}
