namespace Cairn.Primitives.Remedies;

/// <summary>A command that Cairn advises an operator to run.</summary>
/// <remarks>
/// Messages are written from this data, so that tests can run exactly the command that an operator reads.
/// </remarks>
/// <param name="Command">The words after "cairn", such as "drive accept".</param>
/// <param name="Arguments">The options and operands, without quotes.</param>
public sealed record Remedy(string Command, IReadOnlyList<string> Arguments)
{
    /// <summary>The node on which the command must run, or null if it can run anywhere.</summary>
    public string? Node { get; init; }

    /// <summary>Whether the node must be stopped before the command, and started afterward.</summary>
    public bool NeedsStoppedNode { get; init; }

    /// <summary>Whether deleted or overwritten data can return.</summary>
    public bool MayReviveData { get; init; }

    /// <summary>The command as it is typed in a POSIX shell.</summary>
    public string CommandLine => string.Join(' ', ["cairn", Command, .. Arguments.Select(Quote)]);

    /// <summary>Returns the advice as complete sentences. The command comes last, so that it is easy to copy.</summary>
    public string Describe()
    {
        string warning = MayReviveData ? "Deleted or overwritten objects may reappear. " : "";
        if (NeedsStoppedNode)
        {
            return $"{warning}Stop {Node ?? "the node"}, run this command there, and start it again: {CommandLine}";
        }

        return Node is null ? $"{warning}Run: {CommandLine}" : $"{warning}On {Node}, run: {CommandLine}";
    }

    private static string Quote(string word)
    {
        if (word.Length > 0 && word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "_-+=.,:/@".Contains(letter)))
        {
            return word;
        }

        return $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";
    }
}
