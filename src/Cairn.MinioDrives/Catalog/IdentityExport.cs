using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Converts MinIO's identity files into the files of its IAM export, which is the form that a migration imports.</summary>
internal sealed class IdentityExport
{
    private const string UserMappings = "user_mappings.json";
    private const string GroupMappings = "group_mappings.json";

    private readonly Dictionary<string, JsonObject> _files = [];

    /// <summary>Adds a decrypted file. Its path is relative to config/iam.</summary>
    public void Add(string path, byte[] content)
    {
        (string file, string name, JsonNode? value) = Decoding.Run("The file", () =>
        {
            (string File, string Name, JsonNode? Value) entry = ToEntry(path, JsonElement.Parse(content));

            // Nodes decode their strings lazily. Writing the value now attributes a malformed string to this file.
            return entry with { Value = JsonNode.Parse(entry.Value?.ToJsonString() ?? throw new FormatException()) };
        });
        _files.TryAdd(file, []);
        _files[file][name] = value;
    }

    /// <summary>Removes all attachments of policies to users and groups. Returns whether there were any.</summary>
    public bool RemoveAttachments() => _files.Remove(UserMappings) | _files.Remove(GroupMappings);

    public Dictionary<string, byte[]> ToFiles() =>
        _files.ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value.ToJsonString()));

    private static (string, string, JsonNode?) ToEntry(string path, JsonElement json) => path.Split('/') switch
    {
        ["users", .. var name, "identity.json"] => ("users.json", Join(name), ToUser(json.GetProperty("credentials"))),
        ["service-accounts", .. var name, "identity.json"] => ("svcaccts.json", Join(name), ToAccessKey(json.GetProperty("credentials"))),
        ["groups", .. var name, "members.json"] => ("groups.json", Join(name), JsonObject.Create(json)),
        ["policies", .. var name, "policy.json"] =>
            ("policies.json", Join(name), JsonObject.Create(json.Find("Policy") ?? json.Find("policy") ?? json)),
        ["policydb", "users", .. var name] => (UserMappings, JoinWithoutExtension(name), JsonObject.Create(json)),
        ["policydb", "groups", .. var name] => (GroupMappings, JoinWithoutExtension(name), JsonObject.Create(json)),
        ["policydb", "sts-users", .. var name] => ("stsuser_mappings.json", JoinWithoutExtension(name), JsonObject.Create(json)),
        _ => throw new InvalidDataException("Cairn does not know this kind of file."),
    };

    private static string Join(string[] segments) => string.Join('/', segments);

    private static string JoinWithoutExtension(string[] segments) => Path.ChangeExtension(Join(segments), null);

    private static JsonObject ToUser(JsonElement credentials) => new()
    {
        ["secretKey"] = Require(credentials, "secretKey"),
        ["status"] = IsEnabled(credentials) ? "enabled" : "disabled",
    };

    private static JsonObject ToAccessKey(JsonElement credentials) => new()
    {
        ["parent"] = Require(credentials, "parentUser"),
        ["secretKey"] = Require(credentials, "secretKey"),
        ["status"] = IsEnabled(credentials) ? "on" : "off",
        ["name"] = credentials.GetText("name"),
        ["description"] = (credentials.Find("description") ?? credentials.Find("comment"))?.GetString(),
        ["expiration"] = credentials.Find("expiration")?.GetDateTimeOffset(),
        ["sessionPolicy"] = ReadOwnPolicy(Require(credentials, "sessionToken")),
    };

    /// <summary>Returns null only if the token says that the key has all permissions of its parent.</summary>
    private static JsonObject? ReadOwnPolicy(string token)
    {
        JsonElement claims = token.Split('.') is [_, var payload, _]
            ? JsonElement.Parse(Base64Url.DecodeFromChars(payload))
            : throw new FormatException();
        if (claims.GetText("sa-policy") == "inherited-policy")
        {
            return null;
        }

        // MinIO treats a policy without a version and without statements as no policy.
        JsonElement policy = JsonElement.Parse(claims.GetProperty("sessionPolicy").GetBytesFromBase64());
        return policy.GetText("Version") == "" && policy.GetItems("Statement") is [] ? null : JsonObject.Create(policy);
    }

    private static bool IsEnabled(JsonElement credentials) => credentials.GetText("status") is "on" or "enabled" or "";

    private static string Require(JsonElement json, string name) => json.GetText(name) is [_, ..] text ? text : throw new FormatException();
}
