using System.Text.Json;
using Cairn.Admin.Calls;
using Cairn.Admin.Live;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Changes;
using Cairn.Security.Identities.Records;
using Cairn.Security.Identities.Revocation;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Identities;

/// <summary>Lists access keys and service accounts, and changes them. No secret is ever read back.</summary>
internal static class KeyOperations
{
    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        var visible = directory.State.AccessKeys.Where(key => OwnKeys.MaySee(call, key.Value.Owner));
        KeyReport[] keys =
        [
            .. visible.OrderBy(key => key.Key, StringComparer.Ordinal).Select(key =>
                new KeyReport(key.Key, key.Value.Owner, !key.Value.IsDisabled, key.Value.Created)
                {
                    Expires = key.Value.Expires,
                    Description = key.Value.Description,
                    RequestsPerSecond = key.Value.Rates.RequestsPerSecond is > 0 and long requests ? requests : null,
                    BytesPerSecond = key.Value.Rates.BytesPerSecond is > 0 and long bytes ? bytes : null,
                    StoredBytes = key.Value.MaxBucketBytes is > 0 and long stored ? stored : null,
                    Policy = key.Value.Policy is { } json ? JsonElement.Parse(json) : null,
                    IsShareLink = SharePolicy.Find(key.Value) is null ? null : true,
                }),
        ];
        return await call.AnswerAsync(keys, IdentityJson.Default.KeyReportArray);
    }

    public static async Task<S3Error?> GetUsageAsync(AdminCall call)
    {
        IdentityDirectory directory = await call.ReadIdentitiesAsync();
        NodeAnswers<KeyUseAnswer> answers = await Topics.KeyUse.AskAsync(call);
        DateTimeOffset now = call.Request.Time.GetUtcNow();
        KeyUsageReport report = new(
            answers.Given.SelectMany(given => given.Answer.LastUsed)
                .Where(use => directory.State.AccessKeys.ContainsKey(use.Key))
                .GroupBy(use => use.Key, use => use.Value)
                .ToDictionary(uses => uses.Key, uses => uses.Max()),
            answers.Given.Select(given => given.Answer.Since).DefaultIfEmpty(now).Max(),
            IsComplete: answers.Missing.Count == 0,
            directory.Account.IsStore ? answers.MissingNames : [],
            now);
        return await call.AnswerAsync(report, DiagnosticJson.Default.KeyUsageReport);
    }

    public static async Task<S3Error?> CreateAsync(AdminCall call)
    {
        KeyRequest request = await call.ReadAsync(IdentityJson.Default.KeyRequest);
        Identity author = call.Author.Identity;
        var key = new AccessKeyRecord
        {
            Owner = request.User ?? (author.Kind == IdentityKind.Root ? "" : author.Name),
            Policy = request.Policy?.GetRawText(),
            Expires = request.Expires,
            Description = request.Description,
        };
        string name = request.AccessKey ?? call.NewAccessKey();
        string secret = request.SecretKey ?? IdentityCalls.NewSecretKey();
        DateTimeOffset? expires = await OwnKeys.AddAsync(call, name, secret, _ => key);
        return await call.AnswerAsync(
            new KeyReceipt(name, request.SecretKey is null ? secret : null, key.Owner) { Expires = expires },
            IdentityJson.Default.KeyReceipt,
            StatusCodes.Status201Created);
    }

    public static Task<S3Error?> RemoveAsync(AdminCall call)
    {
        string name = call.Name();
        return call.ChangeAndAnswerAsync(
            edit => OwnKeys.CheckChange(call, edit, name) ?? KeyChanges.Remove(edit, name), SourceNames.OfKey(name));
    }

    public static async Task<S3Error?> EditAsync(AdminCall call)
    {
        KeyRequest request = await call.ReadAsync(IdentityJson.Default.KeyRequest);
        if (request.AccessKey is not { } name || request.User is not null)
        {
            return S3Error.InvalidRequest.Because("Specify the access key, and omit the user. The owner of a key cannot be changed.");
        }

        return await call.ChangeAndAnswerAsync(
            edit => OwnKeys.Update(call, edit, name, request.SecretKey, key => Edit(key, request)),
            request is { SecretKey: null, Policy: null, Expires: null } ? null : SourceNames.OfKey(name));
    }

    public static AccessKeyRecord Edit(AccessKeyRecord key, KeyRequest request) => key with
    {
        Policy = request.Clear.Contains("policy") ? null : request.Policy?.GetRawText() ?? key.Policy,
        Expires = request.Clear.Contains("expires") ? null : request.Expires ?? key.Expires,
        Description = request.Clear.Contains("description") ? null : request.Description ?? key.Description,
    };

    public static Task<S3Error?> EnableAsync(AdminCall call) => SwitchAsync(call, isDisabled: false);

    public static Task<S3Error?> DisableAsync(AdminCall call) => SwitchAsync(call, isDisabled: true);

    public static async Task<S3Error?> RevokeSessionsAsync(AdminCall call)
    {
        string? user = call.Query("user");
        return (user is null) == (call.Query("all") == "true")
            ? await call.ChangeAndAnswerAsync(edit =>
                (call.WantsReport() ? RevokedNames.CheckExternal(edit, user) : null)
                ?? SessionChanges.Revoke(edit, user))
            : S3Error.InvalidRequest.Because("Specify ?user= to end one user's sessions, or ?all=true to end all sessions.");
    }

    private static Task<S3Error?> SwitchAsync(AdminCall call, bool isDisabled)
    {
        string name = call.Name();
        return call.ChangeAndAnswerAsync(
            edit => OwnKeys.CheckChange(call, edit, name)
                ?? KeyChanges.Update(edit, name, secret: null, key => key with { IsDisabled = isDisabled }),
            isDisabled ? SourceNames.OfKey(name) : null);
    }
}
