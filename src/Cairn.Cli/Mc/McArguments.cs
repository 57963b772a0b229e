namespace Cairn.Cli.Mc;

/// <summary>A command line in the syntax of MinIO's client.</summary>
/// <remarks>Purpose: a flag may stand anywhere, has one or two dashes, and may have its value after "=".</remarks>
internal sealed class McArguments
{
    private readonly List<string> _words = [];
    private readonly Dictionary<string, string?> _flags = [];

    public McArguments(IEnumerable<string> arguments, Func<string, string?> environment)
    {
        ReadVariable("config-dir", environment("MC_CONFIG_DIR"));
        ReadVariable("insecure", environment("MC_INSECURE"));
        ReadVariable("json", environment("MC_JSON"));
        Queue<string> rest = new(arguments);
        while (rest.TryDequeue(out string? word) && word != "--")
        {
            if (word is not ['-', _, ..])
            {
                _words.Add(word);
                continue;
            }

            string[] parts = word[(word[1] == '-' ? 2 : 1)..].Split('=', 2);
            string name = Expand(parts[0]);
            string? value = parts.ElementAtOrDefault(1) ?? "true";
            if (parts.Length == 1 && TakesValue(name))
            {
                value = rest.Count > 0 ? rest.Dequeue() : null;
            }

            _flags[name] = value;
        }

        _words.AddRange(rest);
    }

    /// <summary>The words of the command, followed by its operands.</summary>
    public IReadOnlyList<string> Words => _words;

    public bool Has(string flag) => ParseSwitch(_flags.GetValueOrDefault(flag)) == true;

    /// <returns>Null if the flag is missing or empty.</returns>
    public string? Find(string flag) => _flags.GetValueOrDefault(flag) is { Length: > 0 } value ? value : null;

    /// <exception cref="UsageException">The command, a flag or the number of operands is not supported.</exception>
    public McCommand GetCommand()
    {
        string advice = $"See '{McTable.FindReplacement(_words)} --help' for Cairn's own command.";
        if (Array.Find(McTable.Commands, row => row.Matches(_words)) is not { } command)
        {
            // Later words are operands, which may be secret.
            int known = McTable.Commands.Max(row => row.CountMatches(_words));
            throw new UsageException($"Cairn's mc does not support 'mc {string.Join(' ', _words.Take(known + 1))}'. "
                + $"{advice} 'mc --help' lists the supported commands.");
        }

        string[] accepted = [.. McTable.GlobalFlags, .. command.FlagNames];
        foreach ((string name, string? value) in _flags)
        {
            if (!accepted.Contains(name) && !accepted.Contains(name + "="))
            {
                string flag = command.TakesSecret
                    ? "one of these flags. Put -- before a secret that starts with a dash"
                    : $"the flag --{name} here";
                throw new UsageException($"Cairn's mc does not support {flag}. {advice} Usage: {command.Usage}");
            }

            // An unset variable must not lift a restriction.
            if (value is null || (value is "" && name is "older-than" or "newer-than" or "policy" or "expiry"
                or "count" or "error-count"))
            {
                throw new UsageException($"The flag --{name} needs a value.");
            }

            if (!TakesValue(name) && ParseSwitch(value) is null)
            {
                throw new UsageException($"The flag --{name} needs true or false.");
            }
        }

        if (!command.Accepts(_words.Count - command.Words.Length))
        {
            throw new UsageException($"The number of arguments is wrong. Usage: {command.Usage}");
        }

        return command;
    }

    private static bool TakesValue(string flag) => McTable.GlobalFlags.Contains(flag + "=")
        || McTable.Commands.Any(command => command.FlagNames.Contains(flag + "="));

    private static bool? ParseSwitch(string? value) => value?.ToLowerInvariant() switch
    {
        "true" or "t" or "1" => true,
        "false" or "f" or "0" => false,
        _ => null,
    };

    private static string Expand(string flag) => flag switch
    {
        "C" or "config-folder" => "config-dir",
        "c" => "count",
        "e" => "error-count",
        "x" => "exit",
        "i" => "interval",
        "a" => "distributed",
        "q" => "quiet",
        "dp" => "disable-pager",
        "h" => "help",
        "v" => "version",
        "r" => "recursive",
        "p" => "ignore-existing",
        "l" => "with-lock",
        "sc" => "storage-class",
        "u" => "user",
        "g" => "group",
        "fake" => "dry-run",
        "comment" => "description",
        _ => flag,
    };

    private void ReadVariable(string flag, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            _flags[flag] = value;
        }
    }
}
