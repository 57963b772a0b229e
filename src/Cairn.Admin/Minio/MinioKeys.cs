using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Identities;
using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;

namespace Cairn.Admin.Minio;

/// <summary>Service accounts: all access keys but the one that a user of MinIO has by its own name.</summary>
internal static class MinioKeys
{
    public static async Task<S3Error?> AddAsync(AdminCall call)
    {
        MinioDocument document = await call.ReadSealedAsync();
        string owner = document.Text("targetUser") ?? CallerOf(call);
        string name = document.Text("accessKey") ?? call.NewAccessKey();
        string secret = document.Text("secretKey") ?? IdentityCalls.NewSecretKey();
        DateTimeOffset? expires = document.Time("expiration");
        string? policy = MinioPolicies.Translate(call, document.Policy("policy"));
        expires = await OwnKeys.AddAsync(call, name, secret, state => new AccessKeyRecord
        {
            Owner = OwnerOf(call, state, owner),
            Policy = policy,
            Expires = expires,
            Description = document.Text("description") ?? document.Text("name") ?? document.Text("comment"),
        });
        return await call.AnswerSealedAsync(new JsonObject
        {
            ["credentials"] = new JsonObject { ["accessKey"] = name, ["secretKey"] = secret, ["expiration"] = expires.ToJson() },
        });
    }

    public static async Task<S3Error?> UpdateAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        MinioDocument document = await call.ReadSealedAsync();
        string? status = document.Text("newStatus");
        string? secret = document.Text("newSecretKey");
        string? policy = MinioPolicies.Translate(call, document.Policy("newPolicy"));
        await call.ChangeAsync(edit => OwnKeys.Update(call, edit, name, secret, key => key with
        {
            Policy = policy ?? key.Policy,
            Expires = document.Time("newExpiration") ?? key.Expires,
            Description = document.Text("newDescription") ?? document.Text("newName") ?? key.Description,
            IsDisabled = status is null ? key.IsDisabled : MinioCalls.IsDisabled(status),
        }));
        call.AnswerNothing();
        return null;
    }

    public static async Task<S3Error?> RemoveAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        return await call.ChangeAndAnswerAsync(edit => OwnKeys.CheckChange(call, edit, name) ?? KeyChanges.Remove(edit, name));
    }

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        IdentityState state = (await call.ReadIdentitiesAsync()).State;
        AccessKeyRecord? key = state.AccessKeys.GetValueOrDefault(name);
        OwnKeys.DemandToSee(call, key?.Owner);
        if (key is null)
        {
            return new IdentityProblem(IdentityError.NoSuchAccessKey, $"There is no access key {name}.").ToError();
        }

        // Unlike in a list, mc takes any time in this response for a real expiry.
        JsonObject described = Describe(call, name, key);
        if (key.Expires is null)
        {
            described.Remove("expiration");
        }

        return await call.AnswerSealedAsync(described);
    }

    /// <summary>Lists the service accounts of one user, by default of the caller.</summary>
    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        string user = call.Query("user") ?? CallerOf(call);
        IdentityState state = (await call.ReadIdentitiesAsync()).State;
        return await call.AnswerSealedAsync(new JsonObject { ["accounts"] = DescribeAll(call, state, user) });
    }

    /// <summary>Lists the service accounts of several users, each under its name.</summary>
    public static async Task<S3Error?> ListAllAsync(AdminCall call)
    {
        IdentityState state = (await call.ReadIdentitiesAsync()).State;
        string[] named = call.QueryAll("users");
        IEnumerable<string> users = call.Query("all") == "true" ? state.Users.Keys.Append(RootOf(call))
            : named.Length > 0 ? named
            : [CallerOf(call)];
        var answer = new JsonObject();
        foreach (string user in users.Distinct().Order(StringComparer.Ordinal))
        {
            answer[user] = new JsonObject { ["serviceAccounts"] = DescribeAll(call, state, user), ["stsKeys"] = null };
        }

        return await call.AnswerSealedAsync(answer);
    }

    /// <summary>Ends the sessions of a user, by default of the caller.</summary>
    public static async Task<S3Error?> RevokeSessionsAsync(AdminCall call)
    {
        if (call.Query("tokenRevokeType") is not null)
        {
            return S3Error.NotImplemented.Because("tokenRevokeType is not supported. Use fullRevoke to end all of the user's sessions.");
        }

        string user = call.Query("user") ?? CallerOf(call);
        return await call.ChangeAndAnswerAsync(edit => SessionChanges.Revoke(edit, user));
    }

    private static string RootOf(AdminCall call) => call.Identities.RootAccessKey;

    private static string CallerOf(AdminCall call) =>
        call.Author.Identity.Kind == IdentityKind.Root ? RootOf(call) : call.Author.Identity.Name;

    /// <summary>The owner in records of a user that a client names; root goes by the name of any of its keys.</summary>
    private static string OwnerOf(AdminCall call, IdentityState state, string user) =>
        user == RootOf(call) || state.AccessKeys.GetValueOrDefault(user)?.Owner.Length == 0 ? "" : user;

    private static JsonArray DescribeAll(AdminCall call, IdentityState state, string user)
    {
        string owner = OwnerOf(call, state, user);
        OwnKeys.DemandToSee(call, owner);
        return [.. state.AccessKeys
            .Where(key => key.Value.Owner == owner && key.Key != user)
            .OrderBy(key => key.Key, StringComparer.Ordinal)
            .Select(key => Describe(call, key.Key, key.Value))];
    }

    private static JsonObject Describe(AdminCall call, string name, AccessKeyRecord key)
    {
        var described = new JsonObject
        {
            ["accessKey"] = name,
            ["parentUser"] = key.Owner.Length == 0 ? RootOf(call) : key.Owner,
            ["accountStatus"] = key.IsDisabled ? "off" : "on",
            ["impliedPolicy"] = key.Policy is null,
            ["expiration"] = key.Expires.ToJson(),
        };
        if (key.Policy is not null)
        {
            described["policy"] = key.Policy;
        }

        if (key.Description is not null)
        {
            described["description"] = key.Description;
        }

        return described;
    }
}
