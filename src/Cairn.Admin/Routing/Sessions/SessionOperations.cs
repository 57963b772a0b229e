using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Admin.Calls;
using Cairn.Admin.TableAccess;
using Cairn.Client.Admin;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies;

namespace Cairn.Admin.Routing.Sessions;

/// <summary>The session of a browser.</summary>
internal static class SessionOperations
{
    /// <summary>In bytes: far more than a name and a password of 1,024 characters each.</summary>
    private const int MaxBody = 16 << 10;

    /// <summary>Asked for where there is no bucket yet.</summary>
    private static readonly string[] ServiceActions = ["s3:ListAllMyBuckets", "s3:CreateBucket"];

    private static readonly string[] ObjectActions = ["s3:PutObject", "s3:PutObjectTagging", "s3:DeleteObject"];

    public static async Task<S3Error?> SignInAsync(AdminCall call)
    {
        if (call.Services.SignIn is not { } signIn)
        {
            return S3Error.NotImplemented.Because("This server has no web console.");
        }

        if (await ReadAsync(call, IdentityJson.Default.SignInRequest) is not { User.Length: > 0, Password.Length: > 0 } request)
        {
            return S3Error.InvalidRequest.Because("The request body must contain a user and a password.");
        }

        return await signIn.SignInAsync(call.Request, request) ?? await AnswerAsync(call);
    }

    /// <summary>Reads the document of somebody who is not signed in yet; null if it is damaged.</summary>
    public static async Task<T?> ReadAsync<T>(AdminCall call, JsonTypeInfo<T> type)
        where T : class
    {
        ReadOnlyMemory<byte> body = await BufferedBody.ReadUncheckedAsync(call.Request, MaxBody);
        call.Record(body);
        try
        {
            return JsonSerializer.Deserialize(body.Span, type);
        }
        catch (JsonException)
        {
            // The message might quote a password.
            return null;
        }
    }

    public static Task<S3Error?> GetAsync(AdminCall call) => AnswerAsync(call);

    public static Task<S3Error?> GetStoreAsync(AdminCall call) =>
        call.AnswerAsync(new StoreReport(call.Services.StoreName), DiagnosticJson.Default.StoreReport);

    public static Task<S3Error?> SignOutAsync(AdminCall call)
    {
        call.Services.SignIn?.SignOut(call.Request);
        call.AnswerNothing();
        return Task.FromResult<S3Error?>(null);
    }

    private static async Task<S3Error?> AnswerAsync(AdminCall call)
    {
        Identity identity = call.Author.Identity;
        return await call.AnswerAsync(
            new SessionReport
            {
                User = identity.Name,
                Account = identity.Account.Id,
                IsRoot = identity.Kind == IdentityKind.Root,
                Endpoint = call.Services.PublicAddress?.For(call.Request.Request).GetLeftPart(UriPartial.Authority),
                Version = call.Services.Cluster.Version,
                End = identity.Session!.Expires,
                Actions = FindActions(call.Request, identity.Account),
                Lacks = await FindLacksAsync(call),
            },
            IdentityJson.Default.SessionReport);
    }

    private static async Task<string[]> FindLacksAsync(AdminCall call)
    {
        string bucket = call.Query("bucket") ?? "";
        BucketModel model = await BucketLookup.LoadAsync(call.Request, bucket);
        AccessRequest request = new(call.Author.Identity, "", bucket, call.Query("prefix") ?? "")
        {
            Policies = call.Author.Policies,
            BucketAccess = model.Access,
        };
        string[] asked = model.Problem is not null ? [] : bucket.Length == 0 ? ["s3:CreateBucket"] : ObjectActions;
        return Array.FindAll(asked, action => AccessOutlook.IsHopeless(request with { Action = action }));
    }

    private static string[] FindActions(S3Call request, Account account) =>
    [
        .. AdminTable.Rows
            .Where(row => (account.IsStore || row.IsOfAccount) && !row.IsAuthorizedByObject)
            .Select(row => row.Action)
            .Concat(ServiceActions)
            .Distinct()
            .Where(action => request.MaySee(action)),
        .. TableOperations.FindActions(request),
    ];
}
