using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Identities;
using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;

namespace Cairn.Admin.Minio;

/// <summary>Users as MinIO has them: each has one access key of the same name, besides its service accounts.</summary>
internal static class MinioUsers
{
    /// <summary>Adds a user, or gives one that is there another secret key.</summary>
    public static async Task<S3Error?> AddAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        MinioDocument document = await call.ReadSealedAsync();
        string secret = document.NeedText("secretKey");
        bool isDisabled = document.Text("status") is { } status && MinioCalls.IsDisabled(status);
        await call.ChangeAsync(edit =>
        {
            if (call.IsLimitedToOwnKeys && !isDisabled && name == call.Author.Identity.Name)
            {
                return OwnKeys.CheckChange(call, edit, name) ?? KeyChanges.Update(edit, name, secret, key => key);
            }

            if (call.IsLimitedToOwnKeys)
            {
                call.Demand("admin:CreateUser");
            }

            if (edit.State.Users.TryGetValue(name, out UserRecord? user) && user.IsDisabled != isDisabled)
            {
                call.Demand(isDisabled ? "admin:DisableUser" : "admin:EnableUser");
            }

            return (user is null ? UserChanges.Add(edit, name, [], expires: null) : null)
                ?? (edit.State.AccessKeys.GetValueOrDefault(name)?.Owner == name
                    ? KeyChanges.Update(edit, name, secret, key => key)
                    : KeyChanges.Add(edit, name, secret, new AccessKeyRecord { Owner = name }))
                ?? UserChanges.Switch(edit, name, isDisabled);
        });
        return await call.AnswerDoneAsync();
    }

    public static async Task<S3Error?> RemoveAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        await call.ChangeAsync(edit => UserChanges.Remove(edit, name));
        return await call.AnswerDoneAsync();
    }

    public static async Task<S3Error?> SwitchAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        bool isDisabled = MinioCalls.IsDisabled(call.Need("status"));
        call.Demand(isDisabled ? "admin:DisableUser" : "admin:EnableUser");
        await call.ChangeAsync(edit => UserChanges.Switch(edit, name, isDisabled));
        return await call.AnswerDoneAsync();
    }

    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        var users = new JsonObject();
        foreach ((string name, UserRecord user) in directory.State.Users.OrderBy(user => user.Key, StringComparer.Ordinal))
        {
            users[name] = Describe(directory, name, user);
        }

        return await call.AnswerSealedAsync(users);
    }

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        string name = call.Need("accessKey");
        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        return directory.State.Users.TryGetValue(name, out UserRecord? user)
            ? await call.AnswerClearAsync(Describe(directory, name, user))
            : new IdentityProblem(IdentityError.NoSuchUser, $"There is no user {name}.").ToError();
    }

    private static JsonObject Describe(IdentityDirectory directory, string name, UserRecord user)
    {
        var described = new JsonObject { ["status"] = user.IsDisabled ? "disabled" : "enabled" };
        if (user.Policies.Count > 0)
        {
            described["policyName"] = string.Join(',', user.Policies);
        }

        if (directory.GroupsOf(name) is { Count: > 0 } groups)
        {
            described["memberOf"] = groups.ToJson();
        }

        described["updatedAt"] = user.Created.ToJson();
        return described;
    }
}
