namespace Cairn.Cli.Mc;

/// <summary>One row of <see cref="McTable"/>.</summary>
/// <param name="Name">The words of the command. A bar separates the spellings of one word.</param>
/// <param name="Operands">The operands, as in a usage line: [OPTIONAL] and REPEATED... decide their number.</param>
/// <param name="RunAsync">Does the work.</param>
/// <param name="Flags">The command's own flags, without dashes. Those that take a value end with "=".</param>
internal sealed record McCommand(string Name, string Operands, Func<McSession, Task> RunAsync, string Flags = "")
{
    public string[] Words { get; } = Name.Split(' ');

    public string[] FlagNames { get; } = Flags.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public string Usage => $"mc {Name} {Operands}".TrimEnd() + string.Concat(FlagNames.Select(flag => $" [--{flag}]"));

    /// <summary>Whether a command line may hold a secret, so that messages must not repeat any part of it.</summary>
    public bool TakesSecret => Usage.Contains("secret", StringComparison.OrdinalIgnoreCase);

    public bool Matches(IReadOnlyList<string> words) => CountMatches(words) == Words.Length;

    /// <summary>Counts the leading words that belong to this command.</summary>
    public int CountMatches(IReadOnlyList<string> words) =>
        Words.Zip(words).TakeWhile(pair => pair.First.Split('|').Contains(pair.Second)).Count();

    public bool Accepts(int operandCount)
    {
        string[] operands = Operands.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return operandCount >= operands.Count(operand => operand[0] != '[')
            && (operandCount <= operands.Length || Operands.Contains("...", StringComparison.Ordinal));
    }
}
