using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Client.Admin;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Documents;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>An authorised request to the admin API.</summary>
/// <param name="request">The request, with its signature.</param>
/// <param name="services">What operations work on.</param>
/// <param name="action">IAM action that the caller needs.</param>
public sealed class AdminCall(S3Call request, AdminServices services, string action)
{
    public AdminServices Services => services;

    /// <summary>The request itself, for what no other operation needs.</summary>
    public S3Call Request => request;

    /// <summary>Who asks. Reading the body brings his rights up to date.</summary>
    public Signer Author => request.Signature.Signer!;

    /// <summary>Users, groups, keys and policies of the caller's account.</summary>
    public IdentityStore Identities => services.FindIdentities(Author.Identity.Account)
        ?? throw new S3Exception(S3Error.NotImplemented.Because("This server has only the root user."));

    /// <summary>The rest of the path, for an operation whose row has a parameter.</summary>
    public string Subject =>
        Uri.UnescapeDataString(request.Target.Path[(AdminPaths.Root.Length + AdminOperation.Of(request).Path.Length)..]);

    /// <summary>The caller lacks the action, and was let in only to manage their own access keys.</summary>
    public bool IsLimitedToOwnKeys { get; private set; } = request.Decision.Reason == AccessReason.OwnKeys;

    public CancellationToken Cancellation => request.Cancellation;

    /// <summary>Asks for the action of the request's operation.</summary>
    public static S3Error? Authorize(S3Call call, string action) => call.Authorize(
        action,
        bucket: "",
        key: "",
        new AccessSubject(IsNamed: true) { IsAboutOwnKeys = call.Row is AdminOperation { IsSelfService: true } });

    /// <summary>What a bucket and an object say of who may use them; null where they say nothing, or are not there.</summary>
    /// <exception cref="S3Exception">Nobody can know it now, or it is not for the caller to know.</exception>
    public async ValueTask<(BucketAccess? Bucket, AccessControlList? Object)> ReadAccessAsync(string bucket, string key)
    {
        Account caller = Author.Identity.Account;
        BucketModel model = await BucketLookup.LoadAsync(request, bucket);
        if (model.Problem is not null)
        {
            throw new S3Exception(model.Problem);
        }

        if (bucket.Length > 0 && (model.Owner ?? caller) != caller)
        {
            throw new S3Exception(S3Error.AccessDenied.Because(
                "The bucket belongs to another account. Only that account can see its policy."));
        }

        if (model.Owner is null || !model.HasAcls(request.Options) || ObjectKey.Check(key) is not null)
        {
            return (model.Owner is null && !caller.IsStore ? new BucketAccess(caller) : model.Access, null);
        }

        ObjectResult<ObjectDescription> found = await request.Store.DescribeAsync(request.Locate(bucket), key, version: null, Cancellation);
        StoredObject stored = found.IsOk ? StoredObject.Of(found.Value, model, request.Options) : StoredObject.None;
        return (stored.Open(model.Access), stored.Acl);
    }

    /// <summary>Asks for a further right, where what a request says makes it another operation.</summary>
    /// <exception cref="S3Exception">The caller does not have it.</exception>
    public void Demand(string action)
    {
        if (request.Authorize(action, bucket: "", key: "") is { } denied)
        {
            throw new S3Exception(denied);
        }
    }

    /// <summary>Asks for rights on a bucket, which its policy may give or deny.</summary>
    /// <exception cref="S3Exception">The caller does not have them, or nobody can know it now, or the bucket is missing.</exception>
    public async ValueTask<BucketRef> DemandAsync(string bucket, params string[] actions)
    {
        request.OtherBucket = (bucket, await BucketLookup.LoadAsync(request, bucket));
        foreach (string wanted in actions)
        {
            if (request.Authorize(wanted, bucket, key: "") is { } denied)
            {
                throw new S3Exception(denied);
            }
        }

        return Locate(bucket);
    }

    /// <summary>Asks for a right on an object, which its bucket's policy may give or deny.</summary>
    /// <exception cref="S3Exception">The caller does not have it, or nobody can know it now, or the bucket is missing.</exception>
    public async ValueTask<BucketRef> DemandAsync(string bucket, string key, VersionId? version, string wanted)
    {
        request.OtherBucket = (bucket, await BucketLookup.LoadAsync(request, bucket));
        if (request.AuthorizeOther(wanted, bucket, key, version?.ToString()) is { } denied)
        {
            throw new S3Exception(denied);
        }

        return Locate(bucket);
    }

    /// <summary>A parameter of the query; null when absent or empty.</summary>
    public string? Query(string name) => request.Query.FindText(name);

    /// <summary>All values of a parameter that may come several times, or with commas between them.</summary>
    public string[] QueryAll(string name) =>
    [
        .. request.Query.Parameters.ToArray()
            .Where(parameter => parameter.Key == name)
            .SelectMany(parameter => parameter.Value.Split(',', StringSplitOptions.RemoveEmptyEntries)),
    ];

    /// <summary>The request's document.</summary>
    /// <exception cref="S3Exception">There is none, it is damaged, or it is not what the operation takes.</exception>
    public async Task<T> ReadAsync<T>(JsonTypeInfo<T> type)
    {
        ReadOnlyMemory<byte> body = await BufferedBody.ReadUncheckedAsync(request, BufferedBody.MaxSize);
        request.Audit?.Document = body;
        await AuthorizeAgainAsync();
        try
        {
            T document = JsonSerializer.Deserialize(body.Span, type)
                ?? throw new S3Exception(S3Error.InvalidRequest.Because("The request body must be a JSON document other than null."));
            return JsonTexts.AreValid(body.Span) ? document : throw new S3Exception(S3Error.InvalidRequest.Because(
                "The document contains an invalid string: bytes that are not UTF-8, or half of a surrogate pair (\\uD800 to \\uDFFF)."));
        }
        catch (JsonException failure)
        {
            throw new S3Exception(S3Error.InvalidRequest.Because($"The document cannot be read: {failure.Message}"));
        }
    }

    /// <summary>The request's body, whatever it is.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync()
    {
        ReadOnlyMemory<byte> body = await BufferedBody.ReadUncheckedAsync(request, BufferedBody.MaxSize);
        await AuthorizeAgainAsync();
        return body;
    }

    /// <summary>Has the audit log say what a document asks for that was not read by this class; without secrets.</summary>
    public void Record(ReadOnlyMemory<byte> document) => request.Audit?.Document = document;

    /// <summary>Answers with a document.</summary>
    public async Task<S3Error?> AnswerAsync<T>(T document, JsonTypeInfo<T> type, int status = StatusCodes.Status200OK)
    {
        await WriteAsync(request, document, type, status);
        return null;
    }

    /// <summary>Answers 200 with a body that is there already.</summary>
    /// <param name="body">May be empty.</param>
    /// <param name="contentType">Null where it is.</param>
    public async Task<S3Error?> AnswerAsync(ReadOnlyMemory<byte> body, string? contentType)
    {
        await WriteAsync(request, body, contentType, StatusCodes.Status200OK);
        return null;
    }

    /// <summary>Answers that it was done.</summary>
    public void AnswerNothing() => request.Response.StatusCode = StatusCodes.Status204NoContent;

    internal static async Task WriteAsync<T>(S3Call request, T document, JsonTypeInfo<T> type, int status)
    {
        await WriteAsync(request, JsonSerializer.SerializeToUtf8Bytes(document, type), "application/json", status);
    }

    private static async Task WriteAsync(S3Call request, ReadOnlyMemory<byte> body, string? contentType, int status)
    {
        request.Response.StatusCode = status;
        request.Response.ContentType = contentType;
        request.Response.ContentLength = body.Length;
        request.Response.Headers.CacheControl = "no-store";
        await request.Response.Body.WriteAsync(body, request.Cancellation);
    }

    /// <summary>Gives a request the current policies of its caller.</summary>
    /// <exception cref="S3Exception">The caller's credential is no longer valid.</exception>
    internal static async Task RefreshSignerAsync(S3Call request, AdminServices services)
    {
        if (services.FindIdentities(request.Signature.Identity.Account) is not { } identities)
        {
            return;
        }

        (Signer? signer, IdentityProblem? problem) = await identities.FindPresentAsync(request.Signature.Signer!, request.Cancellation);
        if (signer is null)
        {
            throw new S3Exception(problem!.ToError());
        }

        request.Signature = request.Signature with { Identity = signer.Identity, Signer = signer };
    }

    /// <summary>A body or a stream can take hours, in which the caller may have lost the action, or the key.</summary>
    public async Task AuthorizeAgainAsync()
    {
        await RefreshSignerAsync(request, services);
        if (request.Row is not AdminOperation { IsAuthorizedByObject: true } && Authorize(request, action) is { } denied)
        {
            throw new S3Exception(denied);
        }

        IsLimitedToOwnKeys = request.Decision.Reason == AccessReason.OwnKeys;
    }

    private BucketRef Locate(string bucket) =>
        request.OtherBucket.Model.Owner is null ? throw new S3Exception(S3Error.NoSuchBucket) : request.Locate(bucket);
}
