using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Names;
using Cairn.TablesApi.Postgres.Catalog;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>A run-time parameter. It accepts a value only if the server behaves as that value says.</summary>
/// <param name="Name">The standard spelling of its name.</param>
/// <param name="Default">Its value if the client sets none.</param>
/// <param name="Read">Returns the standard spelling of a value, or null if the value is not accepted.</param>
internal sealed partial record SettingRule(string Name, string Default, Func<string, string?> Read)
{
    private const string IsolationLevels = "read committed|read uncommitted|repeatable read";

    private static readonly (string Name, int Ms)[] Units =
        [("d", 86_400_000), ("h", 3_600_000), ("min", 60_000), ("s", 1_000), ("ms", 1)];

    public static IReadOnlyList<SettingRule> All { get; } =
    [
        new("application_name", "", value => value) { IsReported = true },
        Fixed("array_nulls", "on"),
        Fixed("bytea_output", "hex"),
        Switch(SessionSettings.Semantics, "off"),
        Switch("check_function_bodies", "on"),
        Fixed("client_encoding", "UTF8", "'?utf-?8'?|unicode|sql_ascii") with { IsReported = true },
        Choice("client_min_messages", "warning", "debug[1-5]?|log|notice|warning"),
        Fixed("DateStyle", "ISO, MDY", "iso(, ?(mdy|ymd))?") with { IsReported = true },
        Fixed("default_tablespace", ""),
        Switch("default_transaction_deferrable", "off"),
        Choice("default_transaction_isolation", "read committed", IsolationLevels),
        Switch("default_transaction_read_only", "off") with { IsReported = true },
        Choice("extra_float_digits", "1", "[1-3]"),
        Duration("idle_in_transaction_session_timeout"),
        Fixed("idle_session_timeout", "0"),
        Fixed("in_hot_standby", "off") with { IsReported = true },
        Fixed("integer_datetimes", "on") with { IsReported = true },
        Fixed("IntervalStyle", "postgres") with { IsReported = true },
        Fixed("is_superuser", "off") with { IsReported = true },
        Switch("jit", "off"),
        Fixed("lc_collate", "C"),
        Fixed("lc_ctype", "C"),
        Fixed("lc_messages", "C", @"C|POSIX|(C|en_US)\.UTF-?8"),
        Fixed("lc_monetary", "C"),
        Fixed("lc_numeric", "C"),
        Fixed("lc_time", "C"),
        Duration("lock_timeout"),
        Fixed("max_identifier_length", "64"),
        Fixed("max_index_keys", "32"),
        Fixed("role", "none"),
        Switch("row_security", "on"),
        new("search_path", $"\"{TableName.DefaultNamespace}\"", value =>
            SearchPath.Parse(value, "") is null ? null : value),
        Fixed("server_encoding", "UTF8") with { IsReported = true },
        Fixed("server_version", CatalogSnapshot.ServerVersion) with { IsReported = true },
        Fixed("server_version_num", "140000"),
        new("session_authorization", "", _ => null) { IsReported = true, IsLimited = true },
        Fixed("standard_conforming_strings", "on") with { IsReported = true },
        Duration("statement_timeout"),

        // A client that asks for less durability still gets all of it.
        Fixed("synchronous_commit", "on", "on|off|local|remote_write|remote_apply"),
        new("TimeZone", TimeZones.Utc, ZoneNames.Find) { IsReported = true },
        Choice("transaction_isolation", "read committed", IsolationLevels),
        Switch("transaction_read_only", "off"),
        Choice("xmloption", "content", "content|document"),
    ];

    /// <summary>The server tells the client about every change.</summary>
    public bool IsReported { get; init; }

    /// <summary>PostgreSQL accepts further values, so a refused value is not necessarily a mistake.</summary>
    public bool IsLimited { get; init; }

    /// <summary>A name with a period is an application's own parameter, which holds any text.</summary>
    public static SettingRule? Find(string name) =>
        All.FirstOrDefault(rule => rule.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? (CustomName().IsMatch(name) ? new(name.ToLowerInvariant(), "", value => value) : null);

    public static string? ReadSwitch(string value) => value.ToLowerInvariant() switch
    {
        "on" or "true" or "t" or "yes" or "y" or "1" => "on",
        "off" or "false" or "f" or "no" or "n" or "0" => "off",
        _ => null,
    };

    /// <summary>Reads a time such as 1.5s. A number without a unit means milliseconds.</summary>
    public static int? ReadMilliseconds(string value)
    {
        Match time = TimeWithUnit().Match(value);
        int unitMs = time.Groups[2].Length == 0 ? 1 : Array.Find(Units, unit => unit.Name == time.Groups[2].Value).Ms;
        if (!time.Success || unitMs == 0)
        {
            return null;
        }

        decimal ms = Math.Round(decimal.Parse(time.Groups[1].ValueSpan, CultureInfo.InvariantCulture) * unitMs);
        return ms <= int.MaxValue ? (int)ms : null;
    }

    private static bool Matches(string value, string pattern) => Regex.IsMatch(value, $@"(?is)^({pattern})\z");

    /// <summary>All accepted values mean the default.</summary>
    private static SettingRule Fixed(string name, string only, string? accepted = null) =>
        new(name, only, value => Matches(ReadSwitch(value) == only ? only : value, accepted ?? only) ? only : null)
        {
            IsLimited = true,
        };

    private static SettingRule Choice(string name, string initial, string accepted) =>
        new(name, initial, value => Matches(value, accepted) ? value.ToLowerInvariant() : null) { IsLimited = true };

    private static SettingRule Switch(string name, string initial) => new(name, initial, ReadSwitch);

    private static SettingRule Duration(string name) =>
        new(name, "0", value => ReadMilliseconds(value.ToLowerInvariant()) switch
        {
            null => null,
            0 => "0",
            int ms => Units.Where(unit => ms % unit.Ms == 0).Select(unit => $"{ms / unit.Ms}{unit.Name}").First(),
        });

    [GeneratedRegex(@"^([0-9]{1,10}(?:\.[0-9]{1,6})?) ?([a-z]*)\z")]
    private static partial Regex TimeWithUnit();

    [GeneratedRegex(@"^(?!cairn\.)[a-z_][a-z0-9_]{0,63}(\.[a-z_][a-z0-9_]{0,63}){1,3}\z", RegexOptions.IgnoreCase)]
    private static partial Regex CustomName();
}
