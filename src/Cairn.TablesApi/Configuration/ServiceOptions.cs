using System.Text.RegularExpressions;
using Cairn.Primitives.Settings;

namespace Cairn.TablesApi.Configuration;

/// <summary>What the operator set, as text: flag, CAIRN_ variable, MINIODB_ variable, unprefixed variable, YAML, default.</summary>
/// <remarks>Values are not checked here. No message shows a value, because some are secrets.</remarks>
internal sealed partial class ServiceOptions
{
    public const string Pairs = "auth.api_key_pairs";

    private readonly Dictionary<ServiceSetting, (string Value, string Origin)> _values = [];
    private readonly IReadOnlyDictionary<string, string> _variables;
    private readonly Dictionary<string, string> _yaml = [];

    /// <param name="flag">The value of a setting's flag; null when it was not given.</param>
    /// <param name="variables">The environment.</param>
    /// <param name="isOwnProcess">True for cairn tables, false for cairn server.</param>
    public ServiceOptions(Func<ServiceSetting, string?> flag, IReadOnlyDictionary<string, string> variables, bool isOwnProcess)
    {
        _variables = variables;
        IsOwnProcess = isOwnProcess;
        foreach (ServiceSetting setting in ServiceSettings.Of(isOwnProcess))
        {
            if ((flag(setting) is { } given ? (given, setting.Flag!) : Find(setting)) is { } found)
            {
                _values.Add(setting, found);
            }

            if (setting == ServiceSettings.File && this[setting] is { } path)
            {
                _yaml = ReadYaml(path);
            }
        }

        string[] foreign = [.. variables.Keys.Where(IsForeign).Order(StringComparer.Ordinal)];
        string[] keys = [.. _yaml.Keys.Select(key => ListItem().Replace(key, "")).Distinct()];
        NoteUnknown(foreign, setting => setting.Variables(isOwnProcess: false).Concat(setting.FileVariables));
        NoteUnknown(keys.Where(key => key != Pairs), setting => setting.YamlKeys);
        IsOfMinIODB = this[ServiceSettings.File] is not null
            || ServiceSettings.All.Any(setting => foreign.Contains(setting.ForeignVariable) && IsSet(setting.ForeignVariable!));
        MentionsKeys = foreign.Concat(keys).Concat(variables.Keys.Where(name => name.StartsWith("CAIRN_TABLES_", StringComparison.Ordinal)))
            .Any(name => AboutKeys().IsMatch(name) && name is not ("server.auth_enabled" or "MINIODB_SERVER_AUTH_ENABLED"))
            || this[ServiceSettings.TokenSecret] is not null
            // Beside a store the name may be somebody else's. So any value is taken, and it can only close the tables.
            || variables.GetValueOrDefault(ServiceSettings.Authentication.PlainVariable!)?.ToUpperInvariant()
                is not (null or "" or "DISABLED" or "OFF" or "FALSE" or "NO" or "0");
        if (foreign.Concat(keys).Any(name => Needless().IsMatch(name)))
        {
            Notes.Add("The settings for Redis and the coordinator are not needed: nodes that share a bucket coordinate through the store.");
        }
    }

    public bool IsOwnProcess { get; }

    /// <summary>A variable or the YAML file of MinIODB is used.</summary>
    public bool IsOfMinIODB { get; }

    /// <summary>Some name is about keys, even if it is misspelt or its value is empty.</summary>
    public bool MentionsKeys { get; }

    /// <summary>Reasons not to start.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>What has no effect, as warnings for the log.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>What is accepted without effect and needs no change.</summary>
    public List<string> Notes { get; } = [];

    public string? this[ServiceSetting setting] => _values.TryGetValue(setting, out var found) ? found.Value : setting.Default;

    /// <summary>The name under which a setting was given, or the best one under which it can be.</summary>
    public string OriginOf(ServiceSetting setting) =>
        _values.TryGetValue(setting, out var found) ? found.Origin : string.Join(" or ", setting.Variables(isOwnProcess: false));

    /// <summary>The fields of each item in auth.api_key_pairs.</summary>
    public IEnumerable<Dictionary<string, string>> ReadPairs() => _yaml
        .Where(pair => pair.Key.StartsWith(Pairs + ".", StringComparison.Ordinal))
        .Select(pair => (Steps: pair.Key[(Pairs.Length + 1)..].Split('.', 2), pair.Value))
        .GroupBy(field => field.Steps[0])
        .Select(item => item.ToDictionary(field => field.Steps[^1], field => field.Value));

    private bool IsForeign(string name) =>
        name.StartsWith(ServiceSetting.ForeignPrefix, StringComparison.Ordinal) && !UnknownVariables.IsOfKubernetes(name, _variables[name]);

    // An empty value counts as not set: compose files and unit files leave such lines behind.
    private (string Value, string Origin)? Find(ServiceSetting setting)
    {
        if (setting.Variables(IsOwnProcess).FirstOrDefault(IsSet) is { } variable)
        {
            return (_variables[variable], variable);
        }

        if (setting.FileVariables.FirstOrDefault(IsSet) is { } file)
        {
            try
            {
                return (File.ReadAllText(_variables[file]).TrimEnd('\r', '\n'), file);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                Problems.Add($"{file}: cannot be read ({failure.Message}); accepted: a readable file");
            }
        }

        foreach (string key in setting.YamlKeys)
        {
            // A line break separates the items of a list, since an item may have a comma.
            string value = string.Concat(_yaml.Where(item => item.Key.StartsWith(key + ".", StringComparison.Ordinal))
                .Select(item => item.Value + "\n"));
            if (_yaml.GetValueOrDefault(key, value) is { Length: > 0 } found)
            {
                return (found, key);
            }
        }

        return null;
    }

    private bool IsSet(string variable) => !string.IsNullOrEmpty(_variables.GetValueOrDefault(variable));

    private Dictionary<string, string> ReadYaml(string path)
    {
        try
        {
            return YamlFile.Read(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Problems.Add($"{OriginOf(ServiceSettings.File)}: {path} cannot be read: {failure.Message}");
            return [];
        }
    }

    private void NoteUnknown(IEnumerable<string> given, Func<ServiceSetting, IEnumerable<string>> namesOf)
    {
        Dictionary<string, bool>? known = null;
        foreach (string name in given.Where(name => !Needless().IsMatch(name)))
        {
            known ??= ServiceSettings.All.SelectMany(namesOf, (setting, each) => (each, setting.IsProtection)).ToDictionary();
            if (known.ContainsKey(name) || known.Keys.Any(key => key.StartsWith(name + ".", StringComparison.Ordinal)))
            {
                continue;
            }

            string? meant = NearestName.Find(name, known.Keys)
                ?? (name.EndsWith("_ENABLE_TLS", StringComparison.Ordinal) ? ServiceSettings.Tls.ForeignVariable : null);
            if (meant is not null && known[meant])
            {
                Problems.Add($"{name}: is not known, but resembles the security setting {meant}; correct the name, or remove it");
            }
            else
            {
                Ignored.Add($"{name} is not known and has no effect{(meant is null ? "" : $"; did you mean {meant}?")}");
            }
        }
    }

    [GeneratedRegex(@"\.[0-9]+(\..*)?$")]
    private static partial Regex ListItem();

    [GeneratedRegex(@"^(MINIODB_(REDIS|COORDINATOR)_|(redis|coordinator|network\.pools\.redis)(\.|$))")]
    private static partial Regex Needless();

    [GeneratedRegex("auth|api.?key|keys|valid_tokens|jwt|security_mode", RegexOptions.IgnoreCase)]
    private static partial Regex AboutKeys();
}
