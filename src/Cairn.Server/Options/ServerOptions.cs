using Cairn.Client.Admin;

namespace Cairn.Server.Options;

/// <summary>What the user set, as text: flags first, then the environment, then the defaults.</summary>
/// <remarks>Invariant: every setting with a default has a value. Nothing is checked here; see ServerOptionsValidator.</remarks>
internal sealed class ServerOptions
{
    // See: systemd.exec(5), StateDirectory=.
    private const string StateVariable = "STATE_DIRECTORY";

    private readonly Dictionary<Setting, string> _values = [];
    private readonly Dictionary<Setting, string> _files = [];
    private readonly Dictionary<(Setting Setting, string Ending), string> _further = [];

    private ServerOptions(IReadOnlyList<string> drives) => DrivePatterns = drives;

    public IReadOnlyList<string> DrivePatterns { get; }

    /// <summary>Each setting with its origin, and with its value unless that is secret.</summary>
    public List<SettingReport> Reports { get; } = [];

    /// <summary>Secret files that could not be read, as sentences.</summary>
    public IReadOnlyList<string> Unreadable { get; private init; } = [];

    /// <summary>The file that a secret was read from; null: it came from elsewhere.</summary>
    public string? FileOf(Setting secret) => _files.GetValueOrDefault(secret);

    /// <summary>The folder that systemd gives to a service for what it must remember; null: there is none.</summary>
    public string? ServiceFolder { get; private init; }

    public string? this[Setting setting] => _values.GetValueOrDefault(setting);

    /// <summary>What was set of settings that there can be several of, by the ending of the variables; the first has none.</summary>
    public ILookup<string, (Setting Setting, string Value)> FindAll(IReadOnlyList<Setting> settings) => _further
        .Select(pair => (pair.Key.Ending, pair.Key.Setting, pair.Value))
        .Concat(_values.Where(pair => pair.Value != pair.Key.Default).Select(pair => ("", pair.Key, pair.Value)))
        .Where(value => settings.Contains(value.Item2))
        .OrderBy(value => value.Item1, StringComparer.Ordinal)
        .ToLookup(value => value.Item1, value => (value.Item2, value.Item3), StringComparer.OrdinalIgnoreCase);

    /// <summary>Reads all settings.</summary>
    /// <param name="drives">The positional arguments; when empty the environment decides.</param>
    /// <param name="flag">The value of a setting's flag, null when not given.</param>
    /// <param name="environment">Looks a variable up; null when not set.</param>
    /// <param name="variables">The names of all variables.</param>
    public static ServerOptions Read(
        IReadOnlyList<string> drives,
        Func<Setting, string?> flag,
        Func<string, string?> environment,
        IReadOnlyCollection<string> variables)
    {
        string? givenDrives = drives.Count > 0 ? "argument" : null;
        if (drives.Count == 0 && FromEnvironment(ServerSettings.Drives, environment) is { } volumes)
        {
            drives = volumes.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }

        var unreadable = new List<string>();
        var options = new ServerOptions(drives) { Unreadable = unreadable, ServiceFolder = environment(StateVariable) };
        options.Report(ServerSettings.Drives, string.Join(' ', drives), givenDrives, environment);
        foreach (Setting setting in ServerSettings.All.Where(s => !s.IsPositional))
        {
            string? value = (setting.IsSecret ? null : flag(setting))
                ?? FromEnvironment(setting, environment)
                ?? options.ReadSecretFile(setting, environment, unreadable)
                ?? setting.Default;
            options.Report(setting, value, setting.IsSecret || flag(setting) is null ? null : setting.Flag, environment);
            if (value is not null)
            {
                options._values.Add(setting, value);
            }
        }

        foreach ((string name, Setting setting, string ending) in ServerSettings.FindFurther(variables))
        {
            bool isFile = setting.IsSecret && ending.EndsWith("_FILE", StringComparison.Ordinal);
            Range kept = isFile ? ..^"_FILE".Length : ..;
            Setting further = setting with { Name = setting.Name + ending[kept], Aliases = [name[kept]] };
            string? value = isFile ? options.ReadSecretFile(further, environment, unreadable) : environment(name);

            // In the order of the names: our own counts before those of others.
            if (value is { Length: > 0 } && options._further.TryAdd((setting, ending[kept]), value))
            {
                options.Report(further, value, flag: null, environment);
            }
        }

        return options;
    }

    /// <summary>Reads only these settings, for another command than the server. All others have their defaults.</summary>
    public static ServerOptions ReadOnly(IReadOnlyList<Setting> settings, Func<Setting, string?> flag, Func<string, string?> environment)
    {
        HashSet<string> names = [StateVariable, .. settings.SelectMany(setting => setting.EnvironmentNames.Concat(setting.FileNames))];
        return Read([], flag, name => names.Contains(name) ? environment(name) : null, []);
    }

    /// <summary>Reads a secret from its file.</summary>
    /// <remarks>Editors and secret stores end a file with a line break that is not part of the secret.</remarks>
    public static string ReadSecret(string path) => File.ReadAllText(path).TrimEnd('\r', '\n');

    // An empty variable counts as not set: compose files and unit files leave such lines behind.
    private static string? FromEnvironment(Setting setting, Func<string, string?> environment) =>
        setting.EnvironmentNames.Select(environment).FirstOrDefault(value => !string.IsNullOrEmpty(value));

    private void Report(Setting setting, string? value, string? flag, Func<string, string?> environment)
    {
        string? variable = setting.EnvironmentNames.FirstOrDefault(name => !string.IsNullOrEmpty(environment(name)));
        string origin = flag is not null ? "argument" : variable is not null ? "variable" : FileOf(setting) is null ? "default" : "file";
        Reports.Add(new SettingReport(setting.EnvironmentName, origin, setting.Description)
        {
            Value = setting.IsSecret ? null : value, Source = flag ?? variable ?? FileOf(setting), IsSecret = setting.IsSecret,
        });
    }

    private string? ReadSecretFile(Setting setting, Func<string, string?> environment, List<string> unreadable)
    {
        foreach (string name in setting.FileNames)
        {
            if (environment(name) is not { Length: > 0 } path)
            {
                continue;
            }

            try
            {
                string secret = ReadSecret(path);
                _files.Add(setting, path);
                return secret;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                unreadable.Add($"{name}: cannot read {path} ({failure.Message}); accepted: a readable file");
            }
        }

        return null;
    }
}
