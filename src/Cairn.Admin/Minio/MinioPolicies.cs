using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Admin.Identities;
using Cairn.Client.Settings;
using Cairn.Http.Errors;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Policies;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cairn.Admin.Minio;

/// <summary>Named policies, and to whom they are attached.</summary>
internal static class MinioPolicies
{
    private static readonly S3Error NothingChanges = new(
        "XMinioAdminPolicyChangeAlreadyApplied", StatusCodes.Status400BadRequest,
        "Nothing changed: the policies are already attached or detached as requested.");

    /// <summary>Translates a policy that was written for MinIO.</summary>
    /// <remarks>The responses of this API have no place for a warning, so remaining differences are logged.</remarks>
    /// <exception cref="S3Exception">The policy would allow more than it does in MinIO.</exception>
    [return: NotNullIfNotNull(nameof(json))]
    public static string? Translate(AdminCall call, string? json)
    {
        if (json is null)
        {
            return null;
        }

        PolicyTranslation translation = MinioPolicy.Rewrite(Encoding.UTF8.GetBytes(json));
        if (translation.Gains is [var gain, ..])
        {
            string message = $"The policy would allow more in Cairn than in MinIO. {gain} "
                + "Change the policy, or store it with 'cairn admin', which reads policies as AWS does.";
            throw new S3Exception(new IdentityProblem(IdentityError.InvalidPolicy, message).ToError());
        }

        if (translation.Differences.Count > 0)
        {
            ILogger logger = call.Services.Logs.CreateLogger(typeof(MinioPolicies));
            string name = call.Query("name") ?? "of a service account";
            Log.PolicyDiffers(logger, name, string.Join(' ', translation.Differences));
        }

        return Encoding.UTF8.GetString(translation.Policy);
    }

    public static async Task<S3Error?> PutAsync(AdminCall call)
    {
        string name = call.Need("name");
        ReadOnlyMemory<byte> body = await call.ReadAsync();
        if (!System.Text.Unicode.Utf8.IsValid(body.Span))
        {
            return new IdentityProblem(IdentityError.InvalidPolicy, "The policy is not valid UTF-8.").ToError();
        }

        string json = Translate(call, Encoding.UTF8.GetString(body.Span));
        await call.ChangeAsync(edit => PolicyChanges.Put(edit, name, json));
        return await call.AnswerDoneAsync();
    }

    /// <summary>Removes a policy. One that is not there is gone, too: scripts rely on it.</summary>
    public static async Task<S3Error?> RemoveAsync(AdminCall call)
    {
        string name = call.Need("name");
        await call.ChangeAsync(edit =>
            PolicyChanges.Remove(edit, name) is { } problem && problem.Error != IdentityError.NoSuchPolicy ? problem : null);
        return await call.AnswerDoneAsync();
    }

    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        IdentityState state = (await call.ReadIdentitiesAsync()).State;
        var policies = new JsonObject();
        foreach (string name in NamesOf(state))
        {
            policies[name] = JsonNode.Parse(FindText(state, name)!);
        }

        return await call.AnswerClearAsync(policies);
    }

    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        string name = call.Need("name");
        IdentityState state = (await call.ReadIdentitiesAsync()).State;
        if (FindText(state, name) is not { } text)
        {
            return new IdentityProblem(IdentityError.NoSuchPolicy, $"There is no policy {name}.").ToError();
        }

        JsonNode policy = JsonNode.Parse(text)!;
        string changed = (state.Policies.GetValueOrDefault(name)?.Changed).ToJson();
        return await call.AnswerClearAsync(call.Query("v") == "2"
            ? new JsonObject { ["PolicyName"] = name, ["Policy"] = policy, ["CreateDate"] = changed, ["UpdateDate"] = changed }
            : policy);
    }

    public static Task<S3Error?> AttachAsync(AdminCall call) =>
        ChangeAttachedAsync(call, "policiesAttached", static (present, named) => [.. present.Union(named)]);

    public static Task<S3Error?> DetachAsync(AdminCall call) =>
        ChangeAttachedAsync(call, "policiesDetached", static (present, named) => [.. present.Except(named)]);

    /// <summary>Replaces what is attached, as older clients do it.</summary>
    public static async Task<S3Error?> SetAsync(AdminCall call)
    {
        string[] policies = call.Query("policyName")?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        string holder = call.Need("userOrGroup");
        bool isGroup = call.Query("isGroup") == "true";
        await call.ChangeAsync(edit => isGroup
            ? GroupChanges.SetPolicies(edit, holder, policies)
            : UserChanges.SetPolicies(edit, holder, policies));
        return await call.AnswerDoneAsync();
    }

    /// <summary>Says who has which policies: all of them, or those of the users, groups and policies that are named.</summary>
    public static async Task<S3Error?> ListEntitiesAsync(AdminCall call)
    {
        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        IdentityState state = directory.State;
        var answer = new JsonObject { ["timestamp"] = call.Identities.Now.ToJson() };
        string[] users = call.QueryAll("user");
        string[] groups = call.QueryAll("group");
        string[] policies = call.QueryAll("policy");
        if (users.Length > 0)
        {
            answer["userMappings"] = new JsonArray([.. users.Where(state.Users.ContainsKey).Select(user => new JsonObject
            {
                ["user"] = user,
                ["policies"] = state.Users[user].Policies.ToJson(),
                ["memberOfMappings"] = new JsonArray([.. directory.GroupsOf(user).Select(group => DescribeGroup(state, group))]),
            })]);
        }

        if (groups.Length > 0)
        {
            answer["groupMappings"] = new JsonArray(
                [.. groups.Where(state.Groups.ContainsKey).Select(group => DescribeGroup(state, group))]);
        }

        if (policies.Length > 0 || users.Length + groups.Length == 0)
        {
            answer["policyMappings"] = new JsonArray([.. (policies.Length > 0 ? policies : NamesOf(state))
                .Select(policy => DescribeHolders(state, policy))
                .OfType<JsonObject>()]);
        }

        return await call.AnswerSealedAsync(answer);
    }

    private static async Task<S3Error?> ChangeAttachedAsync(
        AdminCall call, string field, Func<IReadOnlyList<string>, IReadOnlyList<string>, IReadOnlyList<string>> change)
    {
        MinioDocument document = await call.ReadSealedAsync();
        IReadOnlyList<string> policies = document.Texts("policies");
        string? user = document.Text("user");
        string? group = document.Text("group");
        if (policies.Count == 0 || user is null == group is null)
        {
            return S3Error.InvalidRequest.Because("Specify at least one policy, and either a user or a group.");
        }

        await call.ChangeAsync(edit =>
        {
            bool isSame = false;
            IdentityProblem? problem = PolicyChanges.SetAttached(edit, user, group, present =>
            {
                IReadOnlyList<string> changed = change(present, policies);
                isSame = changed.Count == present.Count;
                return changed;
            });
            return problem is null && isSame ? throw new S3Exception(NothingChanges) : problem;
        });
        return await call.AnswerSealedAsync(
            new JsonObject { [field] = policies.ToJson(), ["updatedAt"] = call.Identities.Now.ToJson() });
    }

    private static JsonObject DescribeGroup(IdentityState state, string group) =>
        new() { ["group"] = group, ["policies"] = state.Groups[group].Policies.ToJson() };

    private static JsonObject? DescribeHolders(IdentityState state, string policy)
    {
        string[] users = [.. state.Users.Where(user => user.Value.Policies.Contains(policy)).Select(user => user.Key)];
        string[] groups = [.. state.Groups.Where(group => group.Value.Policies.Contains(policy)).Select(group => group.Key)];
        return users.Length + groups.Length == 0 ? null : new JsonObject
        {
            ["policy"] = policy,
            ["users"] = users.Order(StringComparer.Ordinal).ToJson(),
            ["groups"] = groups.Order(StringComparer.Ordinal).ToJson(),
        };
    }

    private static IEnumerable<string> NamesOf(IdentityState state) =>
        BuiltInPolicies.All.Select(policy => policy.Name).Concat(state.Policies.Keys).Order(StringComparer.Ordinal);

    private static string? FindText(IdentityState state, string name) =>
        BuiltInPolicies.FindText(name) ?? state.Policies.GetValueOrDefault(name)?.Document;
}
