using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.TablesApi.Postgres.Catalog;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The run-time parameters of a session. A value is accepted only if the server behaves as that value says.</summary>
internal sealed partial class SessionSettings
{
    public const string Semantics = "cairn.postgres_semantics";

    private const int MaxValueLength = 256;

    private static readonly Setting[] All =
    [
        new("application_name", "", ".*") { IsReported = true, IsVariable = true },
        new("bytea_output", "hex"),
        new(Semantics, "off", "on|off") { IsVariable = true },
        new("client_encoding", "UTF8", "'?utf-?8'?|unicode|sql_ascii") { IsReported = true },
        new("client_min_messages", "warning", "debug[1-5]?|log|notice|warning"),
        new("DateStyle", "ISO, MDY", "iso(, ?(mdy|ymd))?") { IsReported = true },
        new("default_transaction_isolation", "read committed"),
        new("default_transaction_read_only", "off", "on|off") { IsReported = true, IsVariable = true },
        new("extra_float_digits", "1", "[1-3]"),
        new("in_hot_standby", "off") { IsReported = true },
        new("integer_datetimes", "on") { IsReported = true },
        new("IntervalStyle", "postgres") { IsReported = true },
        new("max_identifier_length", "64"),
        new("max_index_keys", "32"),
        new("search_path", $"\"{TableName.DefaultNamespace}\"", $"\"?{TableName.DefaultNamespace}\"?"),
        new("server_encoding", "UTF8") { IsReported = true },
        new("server_version", CatalogSnapshot.ServerVersion) { IsReported = true },
        new("server_version_num", "140000"),
        new("standard_conforming_strings", "on") { IsReported = true },
        new("statement_timeout", "0", "[0-9]{1,9} ?(ms)?|[0-9]{1,4} ?(s|min)") { IsVariable = true },
        new("TimeZone", "UTC", "(etc/)?(utc|gmt)|[+]?00?(:00)?") { IsReported = true },
        new("transaction_isolation", "read committed"),
    ];

    private readonly MessageChannel _channel;
    private readonly Dictionary<string, string> _values = All.ToDictionary(setting => setting.Name, setting => setting.Default);
    private readonly Dictionary<string, string> _initial;

    /// <summary>Applies the parameters of the startup message and reports the resulting values to the client.</summary>
    public SessionSettings(
        MessageChannel channel, IEnumerable<KeyValuePair<string, string>> requested, bool hasPostgresSemantics)
    {
        _channel = channel;
        _values[Semantics] = hasPostgresSemantics ? "on" : "off";
        Array.ForEach(All, Report);
        foreach ((string name, string value) in requested)
        {
            try
            {
                Set(name, value);
            }
            catch (SqlStateException failure) when (Find(name) is null or { Name: "TimeZone" or "DateStyle" or "client_encoding" })
            {
                // Drivers send their machine's time zone and the like by themselves, and then use the values that the server reports.
                channel.SendWarning(failure.Message);
            }
        }

        _initial = new(_values);
    }

    public IReadOnlyDictionary<string, string> Values => _values;

    public bool IsReadOnly => _values["default_transaction_read_only"].Equals("on", StringComparison.OrdinalIgnoreCase);

    public SqlDialect Dialect => new()
    {
        IsPostgres = true,
        HasPostgresSemantics = _values[Semantics].Equals("on", StringComparison.OrdinalIgnoreCase),
        TimeZone = _values["TimeZone"],
    };

    public TimeSpan StatementTimeout
    {
        get
        {
            GroupCollection parts = Duration().Match(_values["statement_timeout"].ToLowerInvariant()).Groups;
            long count = long.Parse(parts[1].ValueSpan, CultureInfo.InvariantCulture);
            long unitMs = parts[2].Value switch { "min" => 60_000, "s" => 1_000, _ => 1 };
            return count == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(count * unitMs);
        }
    }

    /// <summary>Returns the standard spelling of a parameter's name, or null if there is no such parameter.</summary>
    public static string? FindName(string name) => Find(name)?.Name;

    /// <summary>A null value restores the value that the session started with.</summary>
    public void Set(string name, string? value)
    {
        Setting setting = Find(name)
            ?? throw new SqlStateException(SqlState.UndefinedObject, $"Cairn has no parameter {name}. SHOW ALL lists the parameters.");
        value ??= _initial[setting.Name];
        if (value.Length > MaxValueLength || !Regex.IsMatch(value, $@"(?is)^({setting.Accepted ?? setting.Default})\z"))
        {
            throw new SqlStateException(
                SqlState.NotSupported, $"Cairn does not support this value for {setting.Name}, which remains '{_values[setting.Name]}'.");
        }

        if (setting.IsVariable && _values[setting.Name] != value)
        {
            _values[setting.Name] = value;
            Report(setting);
        }
    }

    public void Reset()
    {
        foreach (Setting setting in All.Where(setting => setting.IsVariable))
        {
            Set(setting.Name, null);
        }
    }

    private static Setting? Find(string name) => Array.Find(All, setting => setting.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private void Report(Setting setting)
    {
        if (setting.IsReported)
        {
            _channel.Send(BackendMessage.ParameterStatus, new FieldWriter().Text(setting.Name).Text(_values[setting.Name]));
        }
    }

    [GeneratedRegex("([0-9]+) ?(.*)")]
    private static partial Regex Duration();

    /// <summary>Accepted is a regular expression. Unless the setting is variable, all accepted values mean the default.</summary>
    private sealed record Setting(string Name, string Default, string? Accepted = null)
    {
        public bool IsReported { get; init; }

        public bool IsVariable { get; init; }
    }
}
