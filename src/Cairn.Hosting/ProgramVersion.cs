using System.Reflection;

namespace Cairn.Hosting;

/// <summary>The version of this build.</summary>
public static class ProgramVersion
{
    // Enough to be unique in a history of this size, and short enough for a column of a table.
    private const int CommitLength = 8;

    /// <summary>
    /// The version and the commit, such as <c>0.3.0-dev+3b1aacda</c>. A build from sources without a git history has no commit.
    /// </summary>
    public static string Text { get; } = ShortenCommit(
        typeof(ProgramVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion);

    private static string ShortenCommit(string version)
    {
        int plus = version.IndexOf('+', StringComparison.Ordinal);
        if (plus < 0)
        {
            return version;
        }

        return version[..Math.Min(version.Length, plus + 1 + CommitLength)];
    }
}
