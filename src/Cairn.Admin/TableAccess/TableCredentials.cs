using System.Globalization;
using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Objects.Documents;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Sessions;
using Cairn.Security.Policies;

namespace Cairn.Admin.TableAccess;

/// <summary>Issues the temporary S3 credentials with which an engine reaches the files of one table.</summary>
/// <param name="services">Provides the identities.</param>
/// <param name="region">The region for which engines sign.</param>
/// <param name="caller">The user, or null for an API key.</param>
/// <param name="name">The name of the caller.</param>
internal sealed class TableCredentials(AdminServices services, string region, Signer? caller, string name)
{
    public async Task<IReadOnlyDictionary<string, string>> VendAsync(
        IReadOnlyList<string> locations, string table, string tableId, IReadOnlyList<TablePermission> permissions,
        CancellationToken cancellationToken)
    {
        // Vended credentials replace an engine's own key. In an upgraded store, that must wait until the bucket is closed.
        if (services.FindIdentities(Account.Store) is not { } identities
            || !(await TablesBucketMark.IsClosedAsync(services.Store.Documents, cancellationToken)).OrThrow())
        {
            return new Dictionary<string, string>();
        }

        string policy = WritePolicy(locations, isWritable: permissions.Contains(TablePermission.Write));
        TableGrant grant = new(table, [.. permissions.Select(permission => permission.Action)]) { TableId = tableId };
        (SessionKeys? keys, IdentityProblem? problem) = await identities.Sessions.VendAsync(caller, name, policy, grant, cancellationToken);
        if (keys is null)
        {
            throw new S3Exception(S3Error.ServiceUnavailable.Because(
                $"The catalog cannot issue S3 credentials. {problem?.Message} To load the table without them, omit the header "
                + "X-Iceberg-Access-Delegation."));
        }

        return new Dictionary<string, string>
        {
            ["s3.access-key-id"] = keys.Credential.AccessKey,
            ["s3.secret-access-key"] = keys.Credential.SecretKey,
            ["s3.session-token"] = keys.Credential.SessionToken!,
            ["s3.session-token-expires-at-ms"] = keys.Expires.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture),
            ["client.region"] = region,
        };
    }

    private static string WritePolicy(IReadOnlyList<string> locations, bool isWritable)
    {
        string[] patterns = [.. locations.Select(location => location["s3://".Length..] + "/*")];
        string bucket = patterns[0].Split('/')[0];
        string[] changes = ["s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload", "s3:ListMultipartUploadParts"];
        JsonObject listing = Statement("Allow", ["s3:ListBucket"], [bucket]);
        listing["Condition"] = new JsonObject
        {
            ["StringLike"] = new JsonObject { ["s3:prefix"] = ToJson(patterns.Select(pattern => pattern[(bucket.Length + 1)..])) },
        };

        // Cairn trusts these files. By changing the location in one of them, a writer could reach the files of another table.
        // Another catalog may still use the external files that a table was registered with.
        JsonObject guard = Statement("Deny", changes, [$"{bucket}/*.metadata.json", $"{bucket}/*/_owner", $"{bucket}/external/*"]);
        JsonObject files = Statement("Allow", isWritable ? ["s3:GetObject", .. changes] : ["s3:GetObject"], patterns);
        return new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = new JsonArray(files, listing, guard) }.ToJsonString();
    }

    private static JsonObject Statement(string effect, string[] actions, string[] paths) =>
        new() { ["Effect"] = effect, ["Action"] = ToJson(actions), ["Resource"] = ToJson(paths.Select(path => "arn:aws:s3:::" + path)) };

    private static JsonArray ToJson(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode)text)]);
}
