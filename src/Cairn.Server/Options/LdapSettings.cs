using Cairn.Security.Ldap;

namespace Cairn.Server.Options;

/// <summary>The directory whose users may have temporary keys.</summary>
internal static class LdapSettings
{
    private const string Prefix = "IDENTITY_LDAP_";
    private const string Entry = "a distinguished name";

    public static IReadOnlyList<Setting> All { get; } =
    [
        Make(
            "SERVER",
            "host[:port]",
            "The LDAP server whose users can get temporary credentials. The connection uses TLS.",
            "a host or host:port",
            "SERVER_ADDR"),
        Make("STARTTLS", "on|off", "Uses StartTLS on the LDAP server's plain port, 389 by default.", "on, off", "SERVER_STARTTLS"),
        Make("INSECURE", "on|off", "Connects to LDAP without TLS, which exposes passwords in transit.", "on, off", "SERVER_INSECURE"),
        Make("TLS_SKIP_VERIFY", "on|off", "Accepts any certificate, so the LDAP server can be impersonated.", "on, off", "TLS_SKIP_VERIFY"),
        Make("CA_FILE", "file", "The CAs to trust for LDAP; by default those that the system trusts.", "a PEM file with certificates"),
        Make("LOOKUP_BIND_DN", "dn", "The account used for LDAP searches; by default they are anonymous.", Entry, "LOOKUP_BIND_DN"),
        Make(
            "LOOKUP_BIND_PASSWORD",
            "secret",
            "The password of the LDAP search account.",
            "any text",
            "LOOKUP_BIND_PASSWORD", isSecret: true),
        Make("USER_BASE", "dn", "The base DN for user searches.", Entry, "USER_DN_SEARCH_BASE_DN"),
        Make(
            "USER_FILTER",
            "filter",
            "The filter that finds a user; %s is the sign-in name.",
            "a filter such as (uid=%s)",
            "USER_DN_SEARCH_FILTER"),
        Make("GROUP_BASE", "dn", "The base DN for group searches; by default groups are ignored.", Entry, "GROUP_SEARCH_BASE_DN"),
        Make(
            "GROUP_FILTER",
            "filter",
            "The filter that finds groups; %d is the user's DN.",
            "a filter such as (member=%d)",
            "GROUP_SEARCH_FILTER"),
    ];

    /// <param name="options">As read.</param>
    /// <param name="refuse">Takes a setting, what was found and what is accepted.</param>
    /// <returns>Null when there is no directory, or something is wrong.</returns>
    public static LdapOptions? Read(ServerOptions options, Action<Setting, string, string?> refuse)
    {
        return LdapOptionsReader.Read(name => options[Find(name)], (name, found) => refuse(Find(name), found, null));
        static Setting Find(string name) => All.Single(setting => setting.Name == Prefix + name);
    }

    private static Setting Make(
        string name, string value, string description, string accepted, string? atMinio = null, bool isSecret = false) =>
        new(Prefix + name, value, description, accepted)
        {
            Aliases = atMinio is null ? [] : ["MINIO_IDENTITY_LDAP_" + atMinio], IsSecret = isSecret,
        };
}
