namespace Cairn.Server.Options;

/// <summary>Describes one setting: its names, its default and the values that it accepts.</summary>
/// <remarks>
/// Purpose: the flags, the help, the error messages and the reference pages all come from these rows, so they cannot disagree.
/// See: <see cref="SettingValues"/> finds the value of a row, and <see cref="SettingFlags"/> adds rows to a command.
/// </remarks>
/// <param name="Name">
/// The name of the variable without CAIRN_. The flag is the same name in lower case with dashes. It is empty for a setting that
/// exists only under MinIODB's names.
/// </param>
/// <param name="ValueName">The placeholder for the value in help texts.</param>
/// <param name="Description">One or two sentences for the user.</param>
/// <param name="Accepted">The accepted values, worded to complete "accepted: ...".</param>
internal sealed record Setting(string Name, string ValueName, string Description, string Accepted)
{
    public const string Prefix = "CAIRN_";
    public const string MinIODBPrefix = "MINIODB_";
    public const string FileSuffix = "_FILE";

    /// <summary>The value that applies if the setting is not set, or null if there is none.</summary>
    public string? Default { get; init; }

    /// <summary>The variables that other products use for this setting, in order of precedence.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The paths of this setting in the YAML file, in order of precedence.</summary>
    public IReadOnlyList<string> YamlKeys { get; init; } = [];

    /// <summary>
    /// An alias without a product prefix, such as REST_PORT. Only cairn tables reads it, because in the environment of
    /// cairn server such a name may belong to another application.
    /// </summary>
    public string? UnprefixedAlias { get; init; }

    /// <summary>A secret has no flag, because every process on the machine can read a command line.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether a separate setting names the file for this secret. The usual _FILE variables then do not apply.</summary>
    public bool HasFileSetting { get; init; }

    /// <summary>Whether a variable with a suffix, such as CAIRN_NAME_KEYCLOAK, configures an additional provider or target.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>Whether the command takes the value as its arguments instead of as a flag.</summary>
    public bool IsPositional { get; init; }

    /// <summary>Whether the setting affects the protection of data. If it does, a misspelling of its name prevents startup.</summary>
    public bool IsProtection { get; init; }

    /// <summary>Whether the help and the reference pages omit the setting, because only tests use it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether only cairn tables reads this row, because cairn server has its own row with the same name.</summary>
    public bool IsForTablesCommand { get; init; }

    /// <summary>Whether a broker target is invalid without this setting.</summary>
    public bool IsRequired { get; init; }

    /// <summary>Checks a value of a broker setting. If it is null, the check follows from <see cref="ValueName"/>.</summary>
    public Func<string, bool>? IsValid { get; init; }

    /// <summary>Cairn's own variable. It is meaningful only if the setting has a name.</summary>
    public string EnvironmentName => Prefix + Name;

    /// <summary>The variable that MinIODB derives from the first YAML key, or null if the setting has no YAML key.</summary>
    public string? MinIODBName => YamlKeys.Count == 0 ? null : MinIODBPrefix + YamlKeys[0].Replace('.', '_').ToUpperInvariant();

    /// <summary>The variables that hold the value, in order of precedence, without the unprefixed alias.</summary>
    public IEnumerable<string> EnvironmentNames
    {
        get
        {
            string?[] names = [Name.Length == 0 ? null : EnvironmentName, .. Aliases, MinIODBName];
            return names.OfType<string>();
        }
    }

    /// <summary>The variables that name a file with the value, in order of precedence.</summary>
    public IEnumerable<string> FileNames => IsSecret && !HasFileSetting ? EnvironmentNames.Select(name => name + FileSuffix) : [];

    public bool HasFlag => Name.Length > 0 && !IsSecret && !IsPositional;

    /// <summary>The flag. It is meaningful only if <see cref="HasFlag"/> is true.</summary>
    public string Flag => "--" + Name.ToLowerInvariant().Replace('_', '-');

    /// <summary>The name of the setting in messages: its flag, if it has one, and its variable.</summary>
    public string Key => HasFlag ? $"{Flag} ({EnvironmentName})" : EnvironmentName;

    /// <summary>Formats the message that rejects a value of this setting.</summary>
    /// <param name="problem">What is wrong. It must not contain a secret value.</param>
    /// <param name="name">The name to show instead of <see cref="Key"/>.</param>
    /// <param name="accepted">The text to show instead of <see cref="Accepted"/>.</param>
    public string FormatProblem(string problem, string? name = null, string? accepted = null) =>
        $"{name ?? Key}: {problem}; accepted: {accepted ?? Accepted}";
}
