using Cairn.Drives.Os;

namespace Cairn.Server.Options;

/// <summary>Finds the values of settings, and remembers where each one came from.</summary>
/// <remarks>
/// Purpose: this is the only place that defines precedence. The first of these sources that has a value applies: the flag, the
/// variables, the files named by _FILE variables, the YAML file, and the default. An empty variable or YAML value is treated as
/// unset, because Compose files and systemd units often contain such lines.
/// Failure: a file that cannot be read adds a message to <see cref="Problems"/>. The values themselves are not validated here.
/// </remarks>
/// <param name="flag">Returns the value of a setting's flag, or null if the flag was not given.</param>
/// <param name="environment">Returns the value of a variable, or null if it is not set.</param>
internal sealed class SettingValues(Func<Setting, string?> flag, Func<string, string?> environment)
{
    private readonly Dictionary<Setting, SettingValue?> _values = [];
    private string? _yamlPath;

    /// <summary>Whether <see cref="Setting.UnprefixedAlias"/> applies. It ranks after the other variables.</summary>
    public bool ReadsUnprefixedAliases { get; init; }

    /// <summary>The content of the YAML file by path. It is empty if no file was loaded.</summary>
    public IReadOnlyDictionary<string, string> Yaml { get; private set; } = new Dictionary<string, string>();

    /// <summary>The reasons not to start, as messages for the user.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Returns the value of a setting, or its default if it is not set or has not been resolved.</summary>
    public string? this[Setting setting] => Find(setting)?.Text ?? setting.Default;

    /// <summary>Reads a secret from a file, without the final line break that editors and secret stores add.</summary>
    public static string ReadSecret(string path) => File.ReadAllText(path).TrimEnd('\r', '\n');

    /// <summary>Returns the value that the user has set, or null if the default applies.</summary>
    public SettingValue? Find(Setting setting) => _values.GetValueOrDefault(setting);

    /// <summary>Returns the name under which a setting was set. If it was not set, this lists its variables.</summary>
    public string NameOf(Setting setting) => Find(setting)?.Name ?? string.Join(" or ", setting.EnvironmentNames);

    /// <summary>Looks up the given settings in all sources, and stores the values that it finds.</summary>
    public void Resolve(IEnumerable<Setting> settings)
    {
        foreach (Setting setting in settings)
        {
            if ((FindFlag(setting) ?? FindVariable(setting) ?? ReadSecretFile(setting) ?? FindInYaml(setting)) is { } value)
            {
                _values[setting] = value;
            }
        }
    }

    /// <summary>Replaces the value that was found for a setting. With null, the default applies.</summary>
    public void Replace(Setting setting, SettingValue? value) => _values[setting] = value;

    /// <summary>Loads the YAML file that a setting names, if any. Call this before resolving the settings that have YAML keys.</summary>
    public void LoadYaml(Setting file)
    {
        Resolve([file]);
        if (this[file] is not { } path)
        {
            return;
        }

        try
        {
            Yaml = YamlFile.Read(path);
            _yamlPath = path;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Problems.Add($"{NameOf(file)}: {path} cannot be read: {AccessAdvice.Explain(failure)}");
        }
    }

    /// <summary>Reads the first readable file that the setting's _FILE variables name. It does not store the value.</summary>
    public SettingValue? ReadSecretFile(Setting setting)
    {
        foreach (string name in setting.FileNames)
        {
            if (environment(name) is not { Length: > 0 } path)
            {
                continue;
            }

            try
            {
                return new SettingValue(ReadSecret(path), SettingValue.FromFile, name, path);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                string cause = AccessAdvice.Explain(failure);
                Problems.Add(setting.FormatProblem($"cannot read {path} ({cause})", name, "a readable file"));
            }
        }

        return null;
    }

    /// <summary>Returns the value of a variable, or null if it is unset or empty.</summary>
    public SettingValue? FindVariable(string name) =>
        environment(name) is { Length: > 0 } text ? new SettingValue(text, SettingValue.FromVariable, name) : null;

    private SettingValue? FindFlag(Setting setting) =>
        setting.HasFlag && flag(setting) is { } text ? new SettingValue(text, SettingValue.FromArgument, setting.Flag) : null;

    private SettingValue? FindVariable(Setting setting)
    {
        foreach (string name in setting.EnvironmentNames)
        {
            if (FindVariable(name) is { } value)
            {
                return value;
            }
        }

        return ReadsUnprefixedAliases && setting.UnprefixedAlias is { } alias ? FindVariable(alias) : null;
    }

    private SettingValue? FindInYaml(Setting setting)
    {
        foreach (string key in setting.YamlKeys)
        {
            // The items of a list are separated by line breaks, because an item may contain a comma.
            string list = string.Concat(Yaml.Where(item => item.Key.StartsWith(key + ".", StringComparison.Ordinal))
                .Select(item => item.Value + "\n"));
            if (Yaml.GetValueOrDefault(key, list) is { Length: > 0 } text)
            {
                return new SettingValue(text, SettingValue.FromFile, key, _yamlPath);
            }
        }

        return null;
    }
}
