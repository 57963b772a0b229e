using Cairn.Client.Admin;

namespace Cairn.Admin.Doctor;

/// <summary>Says what may be shown of settings, and what is wrong with them.</summary>
internal static class SettingRules
{
    /// <summary>Settings whose names begin so decide what a client gets or how nodes judge each other: all nodes need the same.</summary>
    public static readonly string[] Shared =
    [
        "CAIRN_REGION", "CAIRN_DOMAIN", "CAIRN_SIGNATURE_V2", "CAIRN_PLAIN_CUSTOMER_KEYS", "CAIRN_OBJECT_OWNERSHIP", "CAIRN_METRICS_ACCESS",
        "CAIRN_GOSSIP_SECONDS", "CAIRN_HEARTBEAT_SECONDS", "CAIRN_FAILED_AFTER_SECONDS", "CAIRN_LIFECYCLE_DAY_SECONDS", "CAIRN_IDENTITY_",
        "CAIRN_NOTIFY_",
    ];

    public static readonly (string Name, Predicate<string> IsRisky, string Message)[] Risks =
    [
        (
            "CAIRN_LIFECYCLE_DAY_SECONDS",
            value => value != "86400",
            "Objects are deleted earlier than their lifecycle rules specify. Unset this variable outside tests."),
        (
            "CAIRN_WAIT_PERCENT",
            value => value != "100",
            "Slow drives time out too early, and replaced drives count toward quorums too early. Unset this variable outside tests."),
        (
            "CAIRN_SCRUB_SECONDS",
            value => value == "0",
            "Damaged data is detected only when a client reads it. Unset this variable to check all data regularly."),
        (
            "CAIRN_CLUSTER_PLAIN_SHARDS",
            IsOn,
            "Object data travels between nodes unencrypted. Unset this variable unless the network is private."),
        (
            "CAIRN_IDENTITY_LDAP_INSECURE",
            IsOn,
            "Passwords are sent to the LDAP server unencrypted. Enable TLS on that server, and unset this variable."),
        ("CAIRN_IDENTITY_LDAP_TLS_SKIP_VERIFY", IsOn, "Anyone can impersonate the LDAP server. Set CAIRN_IDENTITY_LDAP_CA_FILE instead."),
    ];

    /// <summary>Removes a secret's value, and all of a URL but scheme, host and port: receivers take tokens in path and query.</summary>
    public static SettingReport Mask(SettingReport setting) => setting switch
    {
        { IsSecret: true } => setting with { Value = null },
        { Name: not "CAIRN_VOLUMES", Value: { } value } when value.Contains("://", StringComparison.Ordinal)
            || setting.Name == "CAIRN_AUDIT_WEBHOOK" || setting.Name.Contains("_ENDPOINT", StringComparison.Ordinal) => setting with
        {
            Value = Uri.TryCreate(value, UriKind.Absolute, out Uri? url)
                ? $"{url.Scheme}://{url.Authority}{(url.PathAndQuery == "/" ? "" : "/...")}"
                : "...",
        },
        _ => setting,
    };

    /// <returns>A finding for each shared setting that differs; its subject is the setting's name. Secrets are not compared.</returns>
    public static IEnumerable<Advice> FindConflicts(IReadOnlyList<NodeSettings> nodes) =>
        from name in nodes.SelectMany(node => node.Settings).Select(setting => setting.Name).Distinct()
        where Shared.Any(start => name.StartsWith(start, StringComparison.Ordinal)) && !name.EndsWith("_FILE", StringComparison.Ordinal)
        let values = nodes.ToLookup(node => FindValue(node, name) ?? "not set", node => node.Node)
        where values.Count > 1
        select new Advice(
            "settingDiffers",
            name,
            $"The value is {Diagnosis.Describe(values)}. Set the same value on all nodes, and restart them.",
            Diagnosis.Warn);

    public static IEnumerable<Advice> Find(IReadOnlyList<NodeSettings> nodes) =>
    [
        .. FindConflicts(nodes),
        .. from node in nodes
           from risk in Risks
           where FindValue(node, risk.Name) is { } value && risk.IsRisky(value)
           select new Advice("settingRisky", $"{node.Node} {risk.Name}", risk.Message, Diagnosis.Warn),
        .. from node in nodes
           from sentence in node.Ignored
           select new Advice("settingIgnored", node.Node, $"Correct or unset this variable: {sentence}", Diagnosis.Warn),
        .. from node in nodes
           where !IsAudited(node) && nodes.Any(IsAudited)
           select new Advice(
               "auditGap", node.Node, "Other nodes write an audit log, but this one does not. Set CAIRN_AUDIT_FILE.", Diagnosis.Warn),
    ];

    private static bool IsOn(string value) => value.ToUpperInvariant() is "ON" or "TRUE";

    private static bool IsAudited(NodeSettings node) =>
        (FindValue(node, "CAIRN_AUDIT_FILE") ?? FindValue(node, "CAIRN_AUDIT_WEBHOOK")) is not null;

    private static string? FindValue(NodeSettings node, string name) => node.Settings.FirstOrDefault(one => one.Name == name)?.Value;
}
