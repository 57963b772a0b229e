using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.MinioDrives.Formats;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Converts MinIO's identity files into the files of its IAM export, which is the form that a migration imports.</summary>
/// <param name="rootPassword">Older releases sign the tokens of service accounts with it.</param>
internal sealed class IdentityExport(string? rootPassword = null)
{
    private const string Users = "users.json";
    private const string AccessKeys = "svcaccts.json";
    private const string ProviderMappings = "stsuser_mappings.json";
    private const string UserMappings = "user_mappings.json";
    private const string GroupMappings = "group_mappings.json";

    private readonly Dictionary<string, JsonObject> _files = [];

    /// <summary>Whether config/iam/format.json exists. Without it, users can have the layout of 2018.</summary>
    public bool HasFormatFile { get; set; }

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

    /// <summary>Removes the attachment that older releases store for each temporary credential.</summary>
    public void RemoveTemporaryAttachment(string accessKey) =>
        _files.GetValueOrDefault(ProviderMappings)?.Remove(accessKey);

    /// <summary>Removes all users with their attachments, and returns their names.</summary>
    public List<string> RemoveUsers()
    {
        List<string> names = Find(Users, _ => true);
        _files.Remove(Users);
        names.ForEach(name => _files.GetValueOrDefault(UserMappings)?.Remove(name));
        return names;
    }

    /// <summary>Removes the expired service accounts, as MinIO would, and returns their names.</summary>
    public List<string> RemoveExpiredKeys(DateTimeOffset now)
    {
        // A date in 1970 or earlier means that the key never expires.
        List<string> names =
            Find(AccessKeys, key => (DateTimeOffset?)key["expiration"] is { Year: > 1970 } expires && expires < now);
        names.ForEach(name => _files[AccessKeys].Remove(name));
        return names;
    }

    /// <summary>Disables the service accounts of a user, and returns their names.</summary>
    public List<string> DisableKeysOf(string? user)
    {
        List<string> names = Find(AccessKeys, key => (string?)key["parent"] == user);
        names.ForEach(name => _files[AccessKeys][name]!["status"] = "off");
        return names;
    }

    public Dictionary<string, byte[]> ToFiles() =>
        _files.ToDictionary(file => file.Key, file => Encoding.UTF8.GetBytes(file.Value.ToJsonString()));

    private List<string> Find(string file, Func<JsonNode, bool> condition) =>
        [.. from entry in _files.GetValueOrDefault(file) ?? [] where condition(entry.Value!) select entry.Key];

    private (string, string, JsonNode?) ToEntry(string path, JsonElement json) => path.Split('/') switch
    {
        ["users", .. var name, "identity.json"] when !HasFormatFile =>
            (Users, Join(name), ToUser(json.Find("credentials") ?? json)),
        ["users", .. var name, "policy.json"] when !HasFormatFile =>
            (UserMappings, Join(name), new JsonObject { ["policy"] = json.GetString() }),
        ["users", .. var name, "identity.json"] => (Users, Join(name), ToUser(json.GetProperty("credentials"))),
        ["service-accounts", .. var name, "identity.json"] =>
            (AccessKeys, Join(name), ToAccessKey(json.GetProperty("credentials"))),
        ["groups", .. var name, "members.json"] => ("groups.json", Join(name), JsonObject.Create(json)),
        ["policies", .. var name, "policy.json"] =>
            ("policies.json", Join(name), JsonObject.Create(json.Find("Policy") ?? json.Find("policy") ?? json)),
        ["policydb", "users", .. var name] => (UserMappings, JoinWithoutExtension(name), JsonObject.Create(json)),
        ["policydb", "groups", .. var name] => (GroupMappings, JoinWithoutExtension(name), JsonObject.Create(json)),
        ["policydb", "sts-users", .. var name] =>
            (ProviderMappings, JoinWithoutExtension(name), JsonObject.Create(json)),
        _ => throw new InvalidDataException("Cairn does not know this kind of file."),
    };

    private static string Join(string[] segments) => string.Join('/', segments);

    private static string JoinWithoutExtension(string[] segments) => Path.ChangeExtension(Join(segments), null);

    private static JsonObject ToUser(JsonElement credentials) => new()
    {
        ["secretKey"] = Require(credentials, "secretKey"),
        ["status"] = IsEnabled(credentials) ? "enabled" : "disabled",
    };

    private JsonObject ToAccessKey(JsonElement credentials) => new()
    {
        ["parent"] = Require(credentials, "parentUser"),
        ["secretKey"] = Require(credentials, "secretKey"),
        ["status"] = IsEnabled(credentials) ? "on" : "off",
        ["name"] = credentials.GetText("name"),
        ["description"] = (credentials.Find("description") ?? credentials.Find("comment"))?.GetString(),
        ["expiration"] = credentials.Find("expiration")?.GetDateTimeOffset(),
        ["sessionPolicy"] = ReadOwnPolicy(ReadClaims(credentials)),
    };

    /// <summary>MinIO rejects a token with a wrong signature, as happens after the root password changed.</summary>
    private JsonElement ReadClaims(JsonElement credentials)
    {
        if (Require(credentials, "sessionToken").Split('.') is not [var header, var payload, var signature])
        {
            throw new FormatException();
        }

        bool IsSignedWith(string secret) => signature == Base64Url.EncodeToString(
            HMACSHA512.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"{header}.{payload}")));

        bool canVerify = rootPassword is [_, ..]
            && signature.Length == Base64Url.GetEncodedLength(HMACSHA512.HashSizeInBytes);
        if (canVerify && !IsSignedWith(Require(credentials, "secretKey")) && !IsSignedWith(rootPassword!))
        {
            throw new InvalidDataException(
                "The service account was created under another root password, so MinIO rejects it. "
                + "If it still worked, set MINIO_ROOT_PASSWORD as it was set for MinIO.");
        }

        return JsonElement.Parse(Base64Url.DecodeFromChars(payload));
    }

    /// <summary>Returns null only if the token says that the key has all permissions of its parent.</summary>
    private static JsonObject? ReadOwnPolicy(JsonElement claims)
    {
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
