using System.Collections.Frozen;
using System.Text.Json;
using Cairn.Security.Policies.Documents;

namespace Cairn.Http.Audit;

/// <summary>What an administrative request asks for: parameters of its query and fields of its document.</summary>
/// <remarks>Invariant: only what stands in this list is recorded, by name, since other fields hold secrets.</remarks>
internal static class AuditedParameters
{
    /// <summary>A list of members or a policy may be long; what is longer is left out.</summary>
    private const int MaxValue = 4096;

    /// <summary>Any statement that tables run, even with every character escaped.</summary>
    private const int MaxStatement = 600_002;

    private static readonly FrozenSet<string> Names = new[]
    {
        // Users, groups, keys and policies, in Cairn's words and in MinIO's.
        "name", "user", "users", "group", "members", "add", "remove", "policy", "policies", "policyName", "accessKey",
        "targetUser", "userOrGroup", "isGroup", "isRemove", "status", "groupStatus", "newStatus", "newPolicy", "expires",
        "expiration", "newExpiration", "clear", "hasNoKey", "id", "only", "role", "isRoot", "since", "isDryRun",

        // Limits.
        "account", "requestsPerSecond", "bytesPerSecond", "storedBytes",

        // The layout, and healing.
        "epoch", "drain", "keep", "weights", "zones", "bucket", "prefix", "verify",

        // Targets of replication rules. Not "address", which may be refused for a password in it.
        "arn", "endpoint", "targetbucket",

        // What is asked of the nodes. Not "value": somebody may try to set a secret.
        "action", "dry-run", "node",

        // Tables; never their rows.
        "sql", "table", "table_name", "cascade", "backup_file", "overwrite", "dry_run", "topic", "start",
    }.ToFrozenSet(StringComparer.Ordinal);

    public static void Write(Utf8JsonWriter json, ReadOnlySpan<KeyValuePair<string, string>> query, ReadOnlyMemory<byte> document)
    {
        json.WriteStartObject("parameters"u8);
        foreach (KeyValuePair<string, string> parameter in query)
        {
            if (Names.Contains(parameter.Key) && parameter.Value.Length <= MaxValue)
            {
                json.WriteString(parameter.Key, parameter.Value);
            }
        }

        if (!document.IsEmpty)
        {
            WriteFields(json, document);
        }

        json.WriteEndObject();
    }

    private static void WriteFields(Utf8JsonWriter json, ReadOnlyMemory<byte> document)
    {
        try
        {
            // A string that cannot be written would cost the whole record.
            using JsonDocument parsed = JsonDocument.Parse(document);
            if (parsed.RootElement.ValueKind != JsonValueKind.Object || !JsonTexts.AreValid(document.Span))
            {
                return;
            }

            foreach (JsonProperty field in parsed.RootElement.EnumerateObject())
            {
                if (Names.Contains(field.Name)
                    && field.Value.ValueKind != JsonValueKind.Null
                    && field.Value.GetRawText().Length <= (field.Name == "sql" ? MaxStatement : MaxValue))
                {
                    field.WriteTo(json);
                }
            }
        }
        catch (JsonException)
        {
            // The operation refused it, and the record says so.
        }
    }
}
