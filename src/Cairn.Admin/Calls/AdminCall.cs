using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Client.Admin;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Documents;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Calls;

/// <summary>An authorized request to the admin API.</summary>
/// <param name="request">The request, with its signature.</param>
/// <param name="services">The services on which operations act.</param>
/// <param name="action">The IAM action that the caller must be allowed.</param>
public sealed class AdminCall(S3Call request, AdminServices services, string action)
{
    public AdminServices Services => services;

    /// <summary>The underlying request, for operations that need something that this class does not offer.</summary>
    public S3Call Request => request;

    /// <summary>The caller. Reading the body refreshes the caller's permissions.</summary>
    public Signer Author => request.Signature.Signer!;

    /// <summary>Users, groups, keys and policies of the caller's account.</summary>
    public IdentityStore Identities => services.FindIdentities(Author.Identity.Account)
        ?? throw new S3Exception(S3Error.NotImplemented.Because("This server has only the root user."));

    /// <summary>The rest of the path, for an operation whose route has a parameter.</summary>
    public string Subject =>
        Uri.UnescapeDataString(request.Target.Path[(AdminPaths.Root.Length + AdminOperation.Of(request).Path.Length)..]);

    /// <summary>The caller is not allowed the action, and was admitted only to manage their own access keys.</summary>
    public bool IsLimitedToOwnKeys { get; private set; } = request.Decision.Reason == AccessReason.OwnKeys;

    public CancellationToken Cancellation => request.Cancellation;

    /// <summary>Checks that the caller is allowed the action of the request's operation.</summary>
    public static S3Error? Authorize(S3Call call, string action) => call.Authorize(
        action,
        bucket: "",
        key: "",
        new AccessSubject(IsNamed: true) { IsAboutOwnKeys = call.Row is AdminOperation { IsSelfService: true } });

    /// <summary>
    /// Reads the access rules of a bucket and the ACL of an object. Each is null if there are no rules or the resource
    /// does not exist.
    /// </summary>
    /// <exception cref="S3Exception">
    /// The rules cannot be read at the moment, or the caller may not see them.
    /// </exception>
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

    /// <summary>
    /// Requires an additional permission, for a request whose contents make it a different operation.
    /// </summary>
    /// <exception cref="S3Exception">The caller lacks the permission.</exception>
    public void Demand(string action)
    {
        if (request.Authorize(action, bucket: "", key: "") is { } denied)
        {
            throw new S3Exception(denied);
        }
    }

    /// <summary>Requires permissions on a bucket, which the bucket's policy may grant or deny.</summary>
    /// <exception cref="S3Exception">
    /// The caller lacks a permission, the policy cannot be read at the moment, or the bucket does not exist.
    /// </exception>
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

    /// <summary>Requires a permission on an object, which the bucket's policy may grant or deny.</summary>
    /// <exception cref="S3Exception">
    /// The caller lacks the permission, the policy cannot be read at the moment, or the bucket does not exist.
    /// </exception>
    public async ValueTask<BucketRef> DemandAsync(string bucket, string key, string? version, string wanted)
    {
        request.OtherBucket = (bucket, await BucketLookup.LoadAsync(request, bucket));
        if (request.AuthorizeOther(wanted, bucket, key, version) is { } denied)
        {
            throw new S3Exception(denied);
        }

        return Locate(bucket);
    }

    /// <summary>Returns a query parameter, or null if it is absent or empty.</summary>
    public string? Query(string name) => request.Query.FindText(name);

    /// <summary>Returns all values of a query parameter that may be repeated or hold a comma-separated list.</summary>
    public string[] QueryAll(string name) =>
    [
        .. request.Query.Parameters.ToArray()
            .Where(parameter => parameter.Key == name)
            .SelectMany(parameter => parameter.Value.Split(',', StringSplitOptions.RemoveEmptyEntries)),
    ];

    /// <summary>Reads the request's body as a JSON document.</summary>
    /// <exception cref="S3Exception">
    /// The document is missing, is malformed, or does not have the type that the operation expects.
    /// </exception>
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

    /// <summary>Reads the request's body as raw bytes.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync()
    {
        ReadOnlyMemory<byte> body = await BufferedBody.ReadUncheckedAsync(request, BufferedBody.MaxSize);
        await AuthorizeAgainAsync();
        return body;
    }

    /// <summary>
    /// Adds a document to the audit record, for a body that this class did not parse. The audit log omits secrets.
    /// </summary>
    public void Record(ReadOnlyMemory<byte> document) => request.Audit?.Document = document;

    /// <summary>Responds with a JSON document.</summary>
    public async Task<S3Error?> AnswerAsync<T>(T document, JsonTypeInfo<T> type, int status = StatusCodes.Status200OK)
    {
        await WriteAsync(request, document, type, status);
        return null;
    }

    /// <summary>Responds with status 200 and a body that is already in memory.</summary>
    /// <param name="body">The body, which may be empty.</param>
    /// <param name="contentType">The content type, or null if the body is empty.</param>
    public async Task<S3Error?> AnswerAsync(ReadOnlyMemory<byte> body, string? contentType)
    {
        await WriteAsync(request, body, contentType, StatusCodes.Status200OK);
        return null;
    }

    /// <summary>Responds with status 204 and no body.</summary>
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

    /// <summary>Updates a request with the current policies of its caller.</summary>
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

    /// <summary>
    /// Checks the caller's permission again. A body or a stream can take hours, during which the caller may lose the
    /// permission or the access key.
    /// </summary>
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
