using System.Text.RegularExpressions;

namespace Cairn.Brokers;

/// <summary>Reads a connection string as libpq has it, without loading the client library.</summary>
public static partial class PostgresAddress
{
    /// <summary>By libpq's name, the client library's.</summary>
    private static readonly Dictionary<string, string> Keywords = new(StringComparer.Ordinal)
    {
        ["host"] = "Host",
        ["port"] = "Port",
        ["dbname"] = "Database",
        ["user"] = "Username",
        ["password"] = "Password",
        ["sslmode"] = "SSL Mode",
        ["sslrootcert"] = "Root Certificate",
        ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key",
        ["connect_timeout"] = "Timeout",
        ["application_name"] = "Application Name",
    };

    public static string Names => "names: " + string.Join(", ", Keywords.Keys);

    /// <returns>The values by the client library's names; null when the text cannot be used.</returns>
    public static Dictionary<string, string>? Parse(string text)
    {
        // As in MinIO, nothing goes in clear unless the text says so.
        Dictionary<string, string> values = new(StringComparer.Ordinal) { ["sslmode"] = "require" };
        if (Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "postgres" or "postgresql")
        {
            string[] user = url.UserInfo.Split(':', 2);
            string[][] parts =
            [
                ["host", url.IdnHost], ["port", url.Port > 0 ? $"{url.Port}" : ""], ["dbname", url.AbsolutePath.TrimStart('/')],
                ["user", user[0]], ["password", .. user[1..]], .. url.Query.TrimStart('?').Split('&').Select(pair => pair.Split('=', 2)),
            ];
            foreach (string[] part in parts.Where(part => part is [_, { Length: > 0 }]))
            {
                values[part[0]] = Uri.UnescapeDataString(part[1]);
            }
        }
        else
        {
            Match pairs = Pairs().Match(text);
            foreach ((Capture name, Capture value) in pairs.Groups["name"].Captures.Zip(pairs.Groups["value"].Captures))
            {
                values[name.Value] = Escape().Replace(value.Value, "$1");
            }
        }

        values["sslmode"] = values["sslmode"].Replace("-", "", StringComparison.Ordinal);

        // With a root certificate, libpq verifies the server's certificate in this mode too.
        if (values["sslmode"] == "require" && values.ContainsKey("sslrootcert"))
        {
            values["sslmode"] = "verifyca";
        }

        return values.ContainsKey("host")
            && values.Keys.All(Keywords.ContainsKey)
            && values["sslmode"] is "disable" or "allow" or "prefer" or "require" or "verifyca" or "verifyfull"
                ? values.ToDictionary(pair => Keywords[pair.Key], pair => pair.Value)
                : null;
    }

    /// <summary>The name as SQL. In lower case, as PostgreSQL reads a name without quotes.</summary>
    /// <returns>Null when it is not a plain name.</returns>
    public static string? QuoteTable(string name) =>
        Table().IsMatch(name) ? string.Join('.', name.ToLowerInvariant().Split('.').Select(part => $"\"{part}\"")) : null;

    [GeneratedRegex(@"^(?>\s*(?<name>\w+)\s*=\s*(?:'(?<value>(?:\\.|[^'\\])*)'|(?<value>(?:\\.|[^\s'\\])+)))+\s*\z")]
    private static partial Regex Pairs();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();

    [GeneratedRegex(@"^[A-Za-z0-9_]{1,63}(\.[A-Za-z0-9_]{1,63})?\z")]
    private static partial Regex Table();
}
