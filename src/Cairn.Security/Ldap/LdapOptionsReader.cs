using System.Globalization;

namespace Cairn.Security.Ldap;

/// <summary>Reads and checks what an operator says of the directory.</summary>
public sealed class LdapOptionsReader
{
    private static readonly string[] Others =
        ["LOOKUP_BIND_DN", "LOOKUP_BIND_PASSWORD", "USER_BASE", "USER_FILTER", "GROUP_BASE", "GROUP_FILTER", "CA_FILE"];

    private readonly Func<string, string?> _find;
    private readonly Action<string, string> _refuse;

    private LdapOptionsReader(Func<string, string?> find, Action<string, string> refuse)
    {
        _find = find;
        _refuse = refuse;
    }

    /// <param name="find">The text of a setting by the end of its name; null when it is not set.</param>
    /// <param name="refuse">Takes the same name, and what is wrong.</param>
    /// <returns>Null when there is no directory.</returns>
    public static LdapOptions? Read(Func<string, string?> find, Action<string, string> refuse)
    {
        ArgumentNullException.ThrowIfNull(find);
        ArgumentNullException.ThrowIfNull(refuse);
        if (find("SERVER") is { } server)
        {
            return new LdapOptionsReader(find, refuse).Read(server);
        }

        if (Others.Any(name => find(name) is not null))
        {
            refuse("SERVER", "is missing, but other LDAP settings are set");
        }

        return null;
    }

    private LdapOptions Read(string server)
    {
        // As in MinIO, whose settings these are too: STARTTLS counts where both are on.
        bool isInsecure = IsOn("INSECURE");
        LdapProtection protection = IsOn("STARTTLS") ? LdapProtection.StartTls
            : isInsecure ? LdapProtection.None
            : LdapProtection.Tls;
        (string host, int port) = ReadServer(server, protection == LdapProtection.Tls ? 636 : 389);
        string? authorities = _find("CA_FILE");
        if (authorities is not null && !File.Exists(authorities))
        {
            _refuse("CA_FILE", $"{authorities} does not exist");
        }

        NeedBoth("LOOKUP_BIND_DN", "LOOKUP_BIND_PASSWORD");
        NeedBoth("GROUP_BASE", "GROUP_FILTER");
        return new LdapOptions
        {
            Host = host,
            Port = port,
            Protection = protection,
            IsCertificateChecked = !IsOn("TLS_SKIP_VERIFY"),
            AuthoritiesFile = authorities is null ? null : Path.GetFullPath(authorities),
            LookupName = _find("LOOKUP_BIND_DN"),
            LookupPassword = _find("LOOKUP_BIND_PASSWORD"),
            UserBase = ReadBase("USER_BASE") ?? Miss("USER_BASE"),
            UserFilter = ReadFilter("USER_FILTER", "%s") ?? Miss("USER_FILTER"),
            GroupBase = ReadBase("GROUP_BASE"),
            GroupFilter = ReadFilter("GROUP_FILTER", "%d", "%s"),
        };
    }

    private (string Host, int Port) ReadServer(string text, int usualPort)
    {
        int colon = text.LastIndexOf(':');
        bool hasPort = colon > text.LastIndexOf(']');
        string host = hasPort ? text[..colon] : text;
        int port = usualPort;
        bool isPort = !hasPort || int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out port);
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown || !isPort || port is < 1 or > 65_535)
        {
            _refuse("SERVER", $"'{text}' is not a valid host and port");
        }

        return (host, port);
    }

    private bool IsOn(string name)
    {
        string text = _find(name)?.ToLowerInvariant() ?? "off";
        if (text is not ("on" or "off" or "true" or "false"))
        {
            _refuse(name, $"'{text}' is not a valid value");
        }

        return text is "on" or "true";
    }

    private string? ReadBase(string name)
    {
        string? text = _find(name);
        if (text is not null && !(LdapOptions.SplitBases(text) is [_, ..] bases && bases.All(one => EntryName.TryNormalize(one, out _))))
        {
            _refuse(name, $"'{text}' is not a distinguished name or a semicolon-separated list of them");
        }

        return text;
    }

    private string? ReadFilter(string name, params string[] places)
    {
        string? text = _find(name);
        if (text is not null && !(text.StartsWith('(') && text.EndsWith(')') && places.Any(text.Contains)))
        {
            _refuse(name, $"'{text}' is not a filter that contains {string.Join(" or ", places)}");
        }

        return text;
    }

    private string Miss(string name)
    {
        _refuse(name, "is missing");
        return "";
    }

    private void NeedBoth(string one, string other)
    {
        if (_find(one) is null != _find(other) is null)
        {
            _refuse(
                _find(one) is null ? one : other,
                "is missing, but the setting that it is paired with is set (LOOKUP_BIND_DN requires LOOKUP_BIND_PASSWORD, GROUP_BASE "
                + "requires GROUP_FILTER, and vice versa)");
        }
    }
}
