using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Objects.Encryption;

namespace Cairn.Admin.Minio;

/// <summary>The master keys of the node that is asked, as MinIO's clients know a key service.</summary>
internal static class MinioMasterKeys
{
    private const string Service = "Cairn";

    public static async Task<S3Error?> GetStatusAsync(AdminCall call) => call.Services.Store.MasterKeys is { Current: { } current }
        ? await call.AnswerClearAsync(new JsonObject
        {
            ["name"] = Service,
            ["default-key-id"] = current,
            ["endpoints"] = new JsonObject { [Service] = "online" },
        })
        : NoKeys(call);

    /// <summary>Tries a key, by default the one that new objects take.</summary>
    public static async Task<S3Error?> GetKeyAsync(AdminCall call)
    {
        if (call.Services.Store.MasterKeys is not { Current: { } current } keys)
        {
            return NoKeys(call);
        }

        string name = call.Query("key-id") ?? current;
        var answer = new JsonObject { ["key-id"] = name };
        if (!keys.GetReport().Keys.Any(key => key.Name == name))
        {
            answer["encryption-error"] = $"This node has no master key {name}.";
        }

        return await call.AnswerClearAsync(answer);
    }

    /// <summary>Lists the keys whose names match a pattern with wildcards.</summary>
    public static async Task<S3Error?> ListKeysAsync(AdminCall call)
    {
        if (call.Services.Store.MasterKeys is not { Current: not null } keys)
        {
            return NoKeys(call);
        }

        string pattern = call.Query("pattern") ?? "*";
        return await call.AnswerClearAsync(new JsonArray(
        [
            .. keys.GetReport().Keys
                .Where(key => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, key.Name, ignoreCase: false))
                .Select(key => new JsonObject { ["createdAt"] = "0001-01-01T00:00:00Z", ["createdBy"] = "", ["name"] = key.Name }),
        ]));
    }

    public static Task<S3Error?> CreateKeyAsync(AdminCall call) => Task.FromResult<S3Error?>(S3Error.NotImplemented.Because(
        "Master keys come from a file on every node, which the server never writes. 'cairn admin encryption create-key NAME' "
        + "prints a line to add to that file."));

    private static S3Error NoKeys(AdminCall call)
    {
        MasterKeyReport? report = call.Services.Store.MasterKeys?.GetReport();
        return S3Error.NotImplemented.Because(
            $"This node has no master key{(report?.Problem is null ? "" : " because its key file cannot be used")}. "
            + "See 'cairn admin encryption status'.");
    }
}
