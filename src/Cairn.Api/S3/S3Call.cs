using Cairn.Api.Admin;
using Cairn.Api.Audit;
using Cairn.Api.Events;
using Cairn.Api.S3.Authentication;
using Cairn.Api.S3.Authorization;
using Cairn.Api.S3.Buckets;
using Cairn.Api.S3.Cors;
using Cairn.Api.S3.Errors;
using Cairn.Api.S3.Forms;
using Cairn.Api.S3.Replication;
using Cairn.Api.S3.Routing;
using Cairn.Api.Sts;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Quorum;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;
using Cairn.Security.Identities;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cairn.Api.S3;

/// <summary>One request on its way through routing, authentication, authorisation and its operation.</summary>
internal sealed class S3Call(S3Services services, HttpContext http, string requestId) : IDisposable
{
    /// <summary>The service for which requests of S3 and of the admin APIs are signed.</summary>
    public const string OwnService = "s3";

    private HeaderList? _headers;
    private BucketId? _bucketId;
    private BucketRef _otherBucket;

    public HttpContext Http { get; } = http;

    /// <summary>What the request has reserved in the memory budget.</summary>
    public RequestMemory Memory { get; } = new(services.Memory, services.Options.MemoryWait);

    public HttpRequest Request { get; } = http.Request;

    public HttpResponse Response { get; } = http.Response;

    public string RequestId { get; } = requestId;

    public S3Options Options => services.Options;

    public ObjectStore Store => services.Store;

    public TimeProvider Time => services.Time;

    public KeyUses KeyUses => services.Meter.KeyUses;

    public Md5Combiner GetMd5(long? length) => services.GetMd5(length);

    public Authenticator Authenticator => services.Authenticator;

    public BucketListeners Listeners => services.Listeners;

    /// <summary>Slows rebuilds down until the request ends.</summary>
    public ClientTime.Use UseOfDrives { private get; set; }

    public RawTarget Target { get; set; }

    /// <summary>Bucket and key; empty where the request is about none.</summary>
    public S3Address Address { get; set; } = new("", "", IsVirtualHost: false);

    public S3Query Query { get; set; } = S3Query.Empty;

    /// <summary>What the operation table says of the request.</summary>
    public OperationMatch Match { get; set; }

    /// <summary>The operation of S3 that was asked for; null when there is none.</summary>
    public OperationRow? Operation => Match.Row;

    /// <summary>The operation of an admin API that was asked for; null when there is none.</summary>
    public AdminOperation? AdminOperation { get; set; }

    /// <summary>The operation of the token service that was asked for; null when there is none.</summary>
    public StsOperation? StsOperation { get; set; }

    /// <summary>For people and logs; null when there is no such operation.</summary>
    public string? OperationName => AdminOperation?.Name ?? StsOperation?.Name ?? Operation?.Name;

    public RequestSignature Signature { get; set; } = RequestSignature.Anonymous;

    /// <summary>The service for which the signature must be.</summary>
    public string SignedService { get; set; } = OwnService;

    /// <summary>SHA-256 of the body in hexadecimal digits, where it was read before its signature is verified; else null.</summary>
    public string? BodyHash { get; set; }

    /// <summary>What the settings of the addressed bucket say.</summary>
    public BucketModel BucketModel { get; set; } = BucketModel.None;

    /// <summary>Another bucket that the caller is authorised for: the source of a copy, or the next one of a list.</summary>
    public (string Bucket, BucketModel Model) OtherBucket { get; set; } = ("", BucketModel.None);

    /// <summary>The users as they were loaded for this request; null: as they are in memory.</summary>
    public IdentityDirectory? Identities { get; set; }

    /// <summary>An access key whose users have to be loaded.</summary>
    public string KeyToLoad { get; set; } = "";

    /// <summary>What the object that the request names says of who may use it; null: not read.</summary>
    public StoredObject? Stored { get; set; }

    /// <summary>The same of the source of a copy.</summary>
    public StoredObject? StoredSource { get; set; }

    /// <summary>What the object says might turn the last refusal into a permission.</summary>
    public bool LacksStored { get; private set; }

    /// <summary>The version that the request names by an id of another store; null: it does not, or nobody has looked yet.</summary>
    public VersionId? FoundVersion { get; set; }

    /// <summary>Another store hands over what it did to one of its versions, by an operation that asks for the right to do so.</summary>
    public bool IsReplication => Query.Has("versionId")
        && Operation?.ReplicationAction is not null
        && ReplicationHeaders.IsSet(this, ReplicationHeaders.Request);

    /// <summary>How the upload is encrypted that the request adds to or ends; null: not at all, or not read.</summary>
    public ObjectEncryption? UploadEncryption { get; set; }

    /// <summary>Only where a policy asks for it.</summary>
    public bool IsUploadRead { get; set; }

    /// <summary>What the upload says might turn the last refusal into a permission.</summary>
    public bool LacksUpload { get; private set; }

    /// <summary>The body, once it has been read as a document; null until then.</summary>
    public ReadOnlyMemory<byte>? Document { get; set; }

    /// <summary>The last refusal came from a condition on what the body says.</summary>
    public bool LacksDocument { get; private set; }

    /// <summary>The last answer of authorisation, with the policy and statement that decided.</summary>
    public AccessDecision Decision { get; private set; }

    /// <summary>What the request ended in; null: success, or not yet known.</summary>
    public S3Error? Error { get; set; }

    /// <summary>Null when there is no audit log.</summary>
    public AuditEntry? Audit { get; } = services.Audit?.Begin(http);

    /// <summary>When the first byte of the answer was sent, by the clock of durations; 0: not yet.</summary>
    public long AnsweredAt { get; set; }

    /// <summary>Of the body, without its framing.</summary>
    public long ReceivedBytes { get; set; }

    /// <summary>Nothing of the request is left on the connection.</summary>
    public bool IsBodyRead { get; set; }

    /// <summary>The account that the addressed bucket belongs to, or will belong to.</summary>
    public Account BucketOwner => BucketModel.Owner ?? Signature.Identity.Account;

    public string Bucket => Address.Bucket;

    /// <summary>The addressed bucket as the store takes it: the one that was authorized, and no later one of its name.</summary>
    public BucketRef BucketRef => new(Bucket, _bucketId);

    public string Key => Address.Key;

    public CancellationToken Cancellation => Http.RequestAborted;

    /// <summary>A request by which clients find out what region to sign for.</summary>
    public bool IsRegionDiscovery => Operation?.Name is "GetBucketLocation" or "HeadBucket";

    /// <summary>All headers. They are collected once, since each walk through the framework's own list allocates.</summary>
    public HeaderList Headers => _headers ??= new HeaderList(Request.Headers);

    /// <summary>An x-amz-* header, or the parameter of a presigned link that stands for it; null when absent.</summary>
    public string? Header(string name)
    {
        if (Request.Headers.TryGetValue(name, out StringValues values))
        {
            return values.ToString();
        }

        return Signature.IsInQuery ? Query.FindHeader(name) : null;
    }

    /// <summary>Binds the request to the addressed bucket, or to one other bucket.</summary>
    public void Bind(BucketDescription bucket)
    {
        if (bucket.Name == Bucket)
        {
            _bucketId = bucket.Id;
        }
        else
        {
            _otherBucket = bucket.ToRef();
        }
    }

    /// <summary>As BucketRef, for any bucket that the request names.</summary>
    public BucketRef Locate(string bucket) => bucket == Bucket ? BucketRef : bucket == _otherBucket.Name ? _otherBucket : bucket;

    /// <summary>The owner of an object or an upload of the addressed bucket, from the id in its record.</summary>
    public Account FindOwner(string? stored) => BucketModel.FindOwner(stored, Options);

    /// <summary>An upload form says in its fields what other requests say in headers.</summary>
    public void TakeFields(UploadForm form)
    {
        _headers?.Dispose();
        _headers = null;
        FormHeaders.Replace(Request.Headers, form);
    }

    /// <summary>For a request that mostly waits from now on.</summary>
    public void EndUseOfDrives()
    {
        UseOfDrives.Dispose();
        UseOfDrives = default;
    }

    public void Dispose()
    {
        EndUseOfDrives();
        Memory.Dispose();
        Audit?.End(this);
        _headers?.Dispose();
    }

    /// <summary>An answer that says nothing yet but whose it is.</summary>
    public void ResetResponse()
    {
        Response.Headers.Clear();
        Response.Headers["x-amz-request-id"] = RequestId;
        Response.Headers["x-amz-id-2"] = ErrorDocument.HostId;
        CorsAnswer.Write(this);
    }

    /// <summary>Whether the signer may do something; every operation asks for its own action before it runs.</summary>
    public S3Error? Authorize(string action, string bucket, string key) =>
        Authorize(action, bucket, key, new AccessSubject(IsNamed: true) { Stored = key == Key && bucket == Bucket ? Stored : null });

    /// <summary>Whether the signer may list the keys that begin with a prefix.</summary>
    public S3Error? AuthorizeListing(string bucket, string prefix) =>
        Authorize("s3:ListBucket", bucket, "", new AccessSubject(IsNamed: true) { Prefix = prefix });

    /// <summary>Whether the signer may see more of the object; the audit log keeps what was decided about the operation itself.</summary>
    public bool MaySee(string action, ObjectDescription? shown = null)
    {
        AccessDecision decision = Decision;
        AccessSubject subject = new(IsNamed: true) { Stored = shown is null ? Stored : AccessInputs.ToStored(this, Bucket, shown) };
        bool isAllowed = Authorize(action, Bucket, Key, subject) is null;
        Decision = decision;
        return isAllowed;
    }

    /// <summary>As Authorize, for a version that the request does not name in its address.</summary>
    public S3Error? AuthorizeOther(string action, string bucket, string key, string? version) =>
        Authorize(action, bucket, key, new AccessSubject(IsNamed: false) { Version = version, Stored = StoredSource });

    public S3Error? Authorize(string action, string bucket, string key, AccessSubject subject)
    {
        CallerPolicies? policies = Signature.Signer?.Policies;
        BucketAccess? access = BucketLookup.GetAccess(this, action, bucket);
        StoredObject? stored = key.Length == 0 ? null : subject.Stored;
        S3RequestContext? context =
            policies is null && access?.Policy is null ? null : new S3RequestContext(this, bucket, key, subject);

        // Several objects of one request are decided at a time: what others read there is for the audit log alone.
        AccessDecision decision = AccessRules.Decide(new AccessRequest(Signature.Identity, action, bucket, key)
        {
            Policies = policies,
            BucketAccess = stored is null ? access : stored.Open(access),
            ObjectAcl = stored?.Acl,
            IsNewObject = subject.IsNewObject,
            IsAboutOwnKeys = subject.IsAboutOwnKeys,
            Context = context,
            TablesBucket = Options.TablesBucket,
        });
        Decision = decision;
        LacksUpload = context is { LacksUpload: true };
        LacksDocument = context is { LacksDocument: true };
        if (context?.Unknown is not null)
        {
            LacksStored = context.LacksStored;
            Decision = new AccessDecision(AccessReason.ValueIsNotKnown);
            return context.Refuse();
        }

        if (decision.Verdict == AccessVerdict.Allowed)
        {
            return null;
        }

        LacksStored = stored is null
            && !subject.IsNewObject
            && decision.Reason != AccessReason.StatementDenies
            && AclActions.OnObject(action) != AclPermission.None
            && BucketLookup.GetModel(this, bucket).HasAcls(Options);
        return S3Error.AccessDenied;
    }

    /// <summary>The version that the request names; null when it names none.</summary>
    public S3Error? ReadVersion(out VersionId? version)
    {
        if (Query.Find("versionId") is not { } text || FoundVersion is not null)
        {
            version = FoundVersion;
            return null;
        }

        // An empty one is refused too: taken for none, it would delete the current version.
        version = null;
        if (!VersionId.TryParse(text, out VersionId parsed))
        {
            return S3Error.InvalidArgument
                .Because(text.Length == 0 ? "Version id cannot be the empty string" : "Invalid version id specified")
                .With("ArgumentName", "versionId")
                .With("ArgumentValue", text);
        }

        version = parsed;
        return null;
    }
}
