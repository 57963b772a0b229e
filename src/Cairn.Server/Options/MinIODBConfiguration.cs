using System.Text.RegularExpressions;
using Cairn.Primitives.Settings;

namespace Cairn.Server.Options;

/// <summary>Examines the MINIODB_ variables and the YAML file for everything that is not the value of a single setting.</summary>
/// <remarks>
/// Purpose: a configuration written for MinIODB may contain unknown names, and it may leave the tables open by not mentioning keys.
/// A misspelled name must never have that effect. No message shows a value, because some values are secrets.
/// </remarks>
internal sealed partial class MinIODBConfiguration
{
    public const string Pairs = "auth.api_key_pairs";

    private readonly SettingValues _values;

    /// <param name="values">The resolved settings of tables. A misspelled security setting is added to their problems.</param>
    /// <param name="variables">The environment.</param>
    public MinIODBConfiguration(SettingValues values, IReadOnlyDictionary<string, string> variables)
    {
        _values = values;
        string[] names = [.. FindNames(variables)];
        string[] keys = [.. values.Yaml.Keys.Select(key => ListItem().Replace(key, "")).Distinct()];
        ReportUnknown(names, setting => setting.EnvironmentNames.Concat(setting.FileNames));
        ReportUnknown(keys.Where(key => key != Pairs), setting => setting.YamlKeys);
        IsUsed = values[TableServiceSettings.File] is not null
            || names.Any(name => variables[name].Length > 0 && TableServiceSettings.All.Any(setting => setting.MinIODBName == name));
        MentionsKeys = names.Concat(keys).Concat(variables.Keys.Where(name => name.StartsWith("CAIRN_TABLES_", StringComparison.Ordinal)))
            .Any(name => AboutKeys().IsMatch(name) && name is not ("server.auth_enabled" or "MINIODB_SERVER_AUTH_ENABLED"))
            || values[TableServiceSettings.TokenSecret] is not null
            // With cairn server, this variable may belong to another application. So any value is accepted, but it cannot open the tables.
            || variables.GetValueOrDefault(TableServiceSettings.Authentication.UnprefixedAlias!)?.ToUpperInvariant()
                is not (null or "" or "DISABLED" or "OFF" or "FALSE" or "NO" or "0");
        if (names.Concat(keys).Any(name => Needless().IsMatch(name)))
        {
            Notes.Add("The settings for Redis and the coordinator are not needed: nodes that share a bucket coordinate through the store.");
        }
    }

    /// <summary>Whether the YAML file or a known MINIODB_ variable is set.</summary>
    public bool IsUsed { get; }

    /// <summary>Whether any name refers to API keys, even if it is misspelled or its value is empty.</summary>
    public bool MentionsKeys { get; }

    /// <summary>Warnings about settings that have no effect.</summary>
    public List<string> Ignored { get; } = [];

    /// <summary>Notes about settings that have no effect but need no correction.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Returns the fields of each item in auth.api_key_pairs.</summary>
    public IEnumerable<Dictionary<string, string>> ReadPairs() => _values.Yaml
        .Where(pair => pair.Key.StartsWith(Pairs + ".", StringComparison.Ordinal))
        .Select(pair => (Steps: pair.Key[(Pairs.Length + 1)..].Split('.', 2), pair.Value))
        .GroupBy(field => field.Steps[0])
        .Select(item => item.ToDictionary(field => field.Steps[^1], field => field.Value));

    /// <summary>Returns a warning for each MINIODB_ variable, for a node that serves no tables.</summary>
    public static IEnumerable<string> DescribeUnused(IReadOnlyDictionary<string, string> variables) =>
        FindNames(variables).Select(name => $"{name} has no effect, because this node serves no tables. See --tables");

    private static IEnumerable<string> FindNames(IReadOnlyDictionary<string, string> variables) => variables.Keys
        .Where(name => name.StartsWith(Setting.MinIODBPrefix, StringComparison.Ordinal))
        .Where(name => !UnknownVariables.IsOfKubernetes(name, variables[name]))
        .Order(StringComparer.Ordinal);

    private void ReportUnknown(IEnumerable<string> given, Func<Setting, IEnumerable<string>> namesOf)
    {
        Dictionary<string, bool>? known = null;
        foreach (string name in given.Where(name => !Needless().IsMatch(name)))
        {
            known ??= TableServiceSettings.All.SelectMany(namesOf, (setting, each) => (each, setting.IsProtection)).ToDictionary();
            if (known.ContainsKey(name) || known.Keys.Any(key => key.StartsWith(name + ".", StringComparison.Ordinal)))
            {
                continue;
            }

            string? meant = NearestName.Find(name, known.Keys)
                ?? (name.EndsWith("_ENABLE_TLS", StringComparison.Ordinal) ? TableServiceSettings.Tls.MinIODBName : null);
            if (meant is not null && known[meant])
            {
                _values.Problems.Add($"{name}: is not known, but resembles the security setting {meant}; correct the name, or remove it");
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
