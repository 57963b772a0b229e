using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Runs SET, RESET and SHOW for run-time parameters.</summary>
internal static class SettingCommands
{
    /// <summary>Returns the query that implements SHOW for a run-time parameter, or null for any other statement.</summary>
    public static string? TranslateShow(List<SqlNode> nodes)
    {
        if (nodes is not [{ Word: "show" }, _, ..])
        {
            return null;
        }

        // SHOW with a name that has a period describes a table, so an application reads its own parameters with
        // current_setting.
        string name = ReadName(nodes[1..]);
        SettingRule? rule =
            SettingRule.All.FirstOrDefault(rule => rule.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (rule is not null)
        {
            return $"SELECT setting AS {SqlText.Name(rule.Name)} FROM pg_settings "
                + $"WHERE name = {SqlText.Text(rule.Name)}";
        }

        return name == "all" ? "SELECT name, setting FROM pg_settings" : null;
    }

    /// <returns>The command tag, or null if the statement does not change a parameter by its name.</returns>
    public static string? TryRun(List<SqlNode> nodes, SessionState session)
    {
        SessionSettings settings = session.Settings;
        switch (nodes)
        {
            case [{ Word: "reset" }, { Word: "all" }]:
                settings.Reset();
                return "RESET";
            case [{ Word: "reset" }, _, ..]:
                settings.Set(ReadName(nodes[1..]), null);
                return "RESET";
            case not [{ Word: "set" }, _, _, ..]:
                return null;
        }

        bool isLocal = nodes[1].Word == "local";
        List<SqlNode> rest = nodes[(isLocal || nodes[1].Word == "session" ? 2 : 1)..];
        if (ReadAssignment(rest) is not var (name, value))
        {
            return null;
        }

        settings.Set(name, value, isLocal);
        if (isLocal && !session.Transaction.IsInBlock)
        {
            settings.Warn("SET LOCAL lasts only until the end of the transaction. Send BEGIN first, or use SET.");
        }

        return "SET";
    }

    private static (string Name, string? Value)? ReadAssignment(List<SqlNode> nodes)
    {
        switch (nodes)
        {
            case [{ Word: "time" }, { Word: "zone" }, _, ..]:
                return ("TimeZone", nodes is [_, _, { Word: "local" }] ? null : ReadValue("timezone", nodes[2..]));
            case [{ Word: "schema" }, { IsString: true }]:
                return ("search_path", ReadValue("search_path", nodes[1..]));
            case [{ Word: "names" or "role" }, _]:
                return (nodes[0].Word == "names" ? "client_encoding" : "role", ReadValue("", nodes[1..]));
            case [.., { Word: "authorization" }, { Word: "default" }]:
                return ("session_authorization", null);
        }

        int sign = nodes.FindIndex(node => node.Word is "to" or "=" or "=-" or "=+");
        if (sign < 1 || sign == nodes.Count - 1)
        {
            return null;
        }

        string name = ReadName(nodes[..sign]);
        List<SqlNode> value = nodes[sign].Text is ['=', var prefix]
            ? [new("", $"{prefix}"), .. nodes[(sign + 1)..]]
            : nodes[(sign + 1)..];
        return (name, ReadValue(name, value));
    }

    private static string ReadName(List<SqlNode> nodes) => nodes switch
    {
        [{ Word: "time" }, { Word: "zone" }] => "timezone",
        [{ Word: "transaction" }, { Word: "isolation" }, { Word: "level" }] => "transaction_isolation",
        [{ Word: "session" }, { Word: "authorization" }] => "session_authorization",
        _ => string.Join(' ', nodes.Select(node => node.Value)).Replace(" . ", ".", StringComparison.Ordinal)
            .ToLowerInvariant(),
    };

    /// <returns>Null for DEFAULT.</returns>
    private static string? ReadValue(string name, List<SqlNode> nodes)
    {
        if (nodes is [{ Word: "default" }])
        {
            return null;
        }

        if (name == "timezone" && nodes is [{ Word: "interval" }, { IsString: true } offset, ..])
        {
            // The field HOUR discards the minutes.
            if (nodes is [_, _, { Word: "hour" }] && offset.Value.Split(':') is [var hours, _])
            {
                return $"INTERVAL '{hours}:00'";
            }

            return $"INTERVAL {offset.Text}";
        }

        IEnumerable<string> items = SqlNode.Split(nodes, ",").Select(item => item switch
        {
            [{ Text: "-" or "+" } sign, var number] => sign.Text + number.Text,
            [{ Closing: "", ParameterNumber: null } only] => only.Value,
            _ => throw new SqlStateException(
                SqlState.SyntaxError, "SET takes names, numbers and quoted text. To pass a parameter, use set_config."),
        });
        return string.Join(", ", name == "search_path" ? items.Select(Identifiers.Quote) : items);
    }
}
