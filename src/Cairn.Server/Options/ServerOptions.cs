using Cairn.Client.Admin;

namespace Cairn.Server.Options;

/// <summary>The settings of cairn server as text, including the drives and the additional providers and targets.</summary>
/// <remarks>See: <see cref="SettingValues"/> finds the values, and <see cref="ServerOptionsValidator"/> validates them.</remarks>
internal sealed class ServerOptions
{
    // See: systemd.exec(5), StateDirectory=.
    private const string StateVariable = "STATE_DIRECTORY";

    private readonly SettingValues _values;
    private readonly Dictionary<(Setting Setting, string Ending), string> _further = [];

    private ServerOptions(Func<Setting, string?> flag, Func<string, string?> environment)
    {
        _values = new SettingValues(flag, environment);
        ServiceFolder = environment(StateVariable);
    }

    public IReadOnlyList<string> DrivePatterns { get; private set; } = [];

    /// <summary>Every setting with its origin, and with its value unless that is secret.</summary>
    public List<SettingReport> Reports { get; } = [];

    /// <summary>The warnings of <see cref="MinioMode"/>.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>A message for each secret file that could not be read.</summary>
    public IReadOnlyList<string> Unreadable => _values.Problems;

    /// <summary>The directory that systemd provides for the state of the service, or null if there is none.</summary>
    public string? ServiceFolder { get; }

    public string? this[Setting setting] => _values[setting];

    /// <summary>Returns the flag or variable through which a setting was set.</summary>
    public string NameOf(Setting setting) => _values.NameOf(setting);

    /// <summary>Returns the value of any variable, or null if it is unset or empty.</summary>
    public string? FindVariable(string name) => _values.FindVariable(name)?.Text;

    /// <summary>Returns the file that a secret was read from, or null if it came from elsewhere.</summary>
    public string? FileOf(Setting secret) => _values.Find(secret)?.File;

    /// <summary>Groups the values of repeatable settings by the suffix of their variables. The first target has no suffix.</summary>
    public ILookup<string, (Setting Setting, string Value)> FindAll(IReadOnlyList<Setting> settings) => _further
        .Select(pair => (pair.Key.Ending, pair.Key.Setting, pair.Value))
        .Concat(settings.Where(setting => this[setting] != setting.Default).Select(setting => ("", setting, this[setting]!)))
        .Where(value => settings.Contains(value.Item2))
        .OrderBy(value => value.Item1, StringComparer.Ordinal)
        .ToLookup(value => value.Item1, value => (value.Item2, value.Item3), StringComparer.OrdinalIgnoreCase);

    /// <summary>Reads all settings of cairn server.</summary>
    /// <param name="drives">The positional arguments. If there are none, the drives come from the environment.</param>
    /// <param name="flag">Returns the value of a setting's flag, or null if the flag was not given.</param>
    /// <param name="environment">Returns the value of a variable, or null if it is not set.</param>
    /// <param name="variables">The names of all variables.</param>
    public static ServerOptions Read(
        IReadOnlyList<string> drives,
        Func<Setting, string?> flag,
        Func<string, string?> environment,
        IReadOnlyCollection<string> variables)
    {
        ServerOptions options = ReadOnly(ServerSettings.All, flag, environment);
        options.ReadDrives(drives);
        options.Warnings = MinioMode.Apply(options._values, options.DrivePatterns);
        foreach (Setting setting in ServerSettings.All.Where(setting => !setting.IsPositional))
        {
            options.Report(setting, options[setting], options._values.Find(setting));
        }

        options.ReadFurther(variables);
        return options;
    }

    /// <summary>Reads only the given settings, for a command that shares them with the server. The others keep their defaults.</summary>
    public static ServerOptions ReadOnly(IReadOnlyList<Setting> settings, Func<Setting, string?> flag, Func<string, string?> environment)
    {
        ServerOptions options = new(flag, environment);
        options._values.Resolve(settings);
        return options;
    }

    private void ReadDrives(IReadOnlyList<string> arguments)
    {
        SettingValue? given = _values.Find(ServerSettings.Drives);
        if (arguments.Count > 0)
        {
            DrivePatterns = arguments;
            given = new SettingValue(string.Join(' ', arguments), SettingValue.FromArgument, "argument");
        }
        else if (given is not null)
        {
            DrivePatterns = given.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }

        Report(ServerSettings.Drives, string.Join(' ', DrivePatterns), given);
    }

    private void ReadFurther(IReadOnlyCollection<string> variables)
    {
        foreach ((string name, Setting setting, string ending) in ServerSettings.FindFurther(variables))
        {
            bool isFile = setting.IsSecret && ending.EndsWith(Setting.FileSuffix, StringComparison.Ordinal);
            Range kept = isFile ? ..^Setting.FileSuffix.Length : ..;
            Setting further = setting with { Name = setting.Name + ending[kept], Aliases = [name[kept]] };
            SettingValue? value = isFile ? _values.ReadSecretFile(further) : _values.FindVariable(name);

            // FindFurther returns Cairn's own variable before its aliases, and the first value wins.
            if (value is { Text.Length: > 0 } && _further.TryAdd((setting, ending[kept]), value.Text))
            {
                Report(further, value.Text, value);
            }
        }
    }

    private void Report(Setting setting, string? text, SettingValue? given) =>
        Reports.Add(new SettingReport(setting.EnvironmentName, given?.Origin ?? "default", setting.Description)
        {
            Value = setting.IsSecret ? null : text, Source = given?.File ?? given?.Name, IsSecret = setting.IsSecret,
        });
}
