using System.Text.Json;
using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Finds the parts of MinIO's config.json that are in use. It returns no values, which may be secret.</summary>
internal static class ServerConfiguration
{
    public const string Key = "config/config.json";
    public const string Ldap = "identity_ldap";
    public const string NoRootAccess = "api root_access=off";

    /// <summary>The keys that are empty unless their subsystem is in use.</summary>
    private static readonly string[] OptionalKeys =
        ["server_addr", "config_url", "jwks_url", "url", "endpoint", "endpoints", "name", "region", "standard"];

    /// <summary>The switches in the format that MinIO used until October 2019, with today's names.</summary>
    private static readonly (string Path, string Name)[] LegacySwitches =
    [
        ("worm", "worm"), ("region", "region"), ("policy.opa.url", "policy_opa"),
        ("openid.jwks.url", "identity_openid"), ("ldapserverconfig.enabled", Ldap), ("compress.enabled", "compression"),
    ];

    /// <summary>Whether a setting replaces or restricts the policies on the drives.</summary>
    public static bool OverridesPolicies(string name) =>
        name.Split(':')[0] is "policy_plugin" or "policy_opa" or "etcd" or "worm";

    /// <summary>Returns the names that <c>mc admin config</c> uses, such as notify_webhook:primary.</summary>
    public static List<string> ListUsed(byte[] file) => Decoding.Run("The file", () =>
    {
        JsonElement json = JsonElement.Parse(file);
        if (json.Find("version") is { ValueKind: JsonValueKind.String })
        {
            return [.. from entry in LegacySwitches where IsSet(json, entry.Path) select entry.Name];
        }

        List<string> used = [];
        foreach (JsonProperty subsystem in json.EnumerateObject())
        {
            foreach (JsonProperty target in json.Find(subsystem.Name)?.EnumerateObject().ToArray() ?? [])
            {
                string name = target.Name == "_" ? subsystem.Name : $"{subsystem.Name}:{target.Name}";
                used.AddRange(ListUsed(name, subsystem.Value.GetItems(target.Name)));
            }
        }

        return used;
    });

    private static IEnumerable<string> ListUsed(string name, JsonElement[] pairs)
    {
        string Get(string key) =>
            pairs.Where(pair => pair.GetText("key") == key).Select(pair => pair.GetText("value")).FirstOrDefault("");

        if (IsOn(Get("enable")) || (Get("enable") == "" && OptionalKeys.Any(key => Get(key) != "")))
        {
            yield return name;
        }

        if (IsOff(Get("root_access")))
        {
            yield return NoRootAccess;
        }

        if (Get("cors_allow_origin") is not ("" or "*"))
        {
            yield return $"{name} cors_allow_origin";
        }
    }

    private static bool IsSet(JsonElement json, string path)
    {
        JsonElement? value = json;
        foreach (string field in path.Split('.'))
        {
            value = value?.Find(field);
        }

        return IsOn(value?.ToString() ?? "");
    }

    private static bool IsOn(string value) => value != "" && !IsOff(value);

    private static bool IsOff(string value) => value.ToLowerInvariant() is "off" or "false" or "disabled" or "0" or "f";
}
