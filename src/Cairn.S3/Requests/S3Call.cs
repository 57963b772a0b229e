using Cairn.Http.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Tables;
using Cairn.Http.Xml;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Limits;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Requests;

/// <summary>One request as it passes through routing, authentication, authorization and its operation.</summary>
public sealed class S3Call(S3Services services, HttpContext http, string requestId) : ApiCall(http, requestId, services.Time)
{
    private BucketId? _bucketId;
    private BucketRef _otherBucket;

    /// <summary>The request's reservation in the memory budget.</summary>
    public RequestMemory Memory { get; } = new(services.Memory, services.Options.MemoryWait);

    public override S3Options Options => services.Options;

    public ObjectStore Store => services.Store;

    public KeyUses KeyUses => services.Meter.KeyUses;

    public override Md5Combiner GetMd5(long? length) => services.GetMd5(length);

    public override Sha256Combiner? FindSha256(long length) => services.FindSha256(length);

    public Authenticator Authenticator => services.Authenticator;

    public BucketListeners Listeners => services.Listeners;

    public Allowances? Allowances => services.Allowances;

    /// <summary>The storage limit of the addressed bucket's account in bytes; 0 if it has none.</summary>
    public long AccountQuota { private get; set; }

    public WriteQuota Quota => WriteQuotas.Combine(BucketModel.Quota, AccountQuota, Signature.Signer);

    /// <summary>The result of looking the request up in the operation table.</summary>
    public OperationMatch Match { get; set; }

    /// <summary>The requested S3 operation; null if the request matches none.</summary>
    public OperationRow? Operation => Match.Row;

    /// <summary>The requested operation of the token service or of an admin API; null for an S3 request.</summary>
    public IApiOperation? OtherOperation { get; set; }

    public override IApiOperation? Row => OtherOperation ?? Operation;

    public override bool IsAuthorizedByKey => Operation is { IsAuthorizedByKey: true };

    public override AuditEntry? Audit { get; } = services.Audit?.Begin(http);

    /// <summary>The parsed settings of the addressed bucket.</summary>
    public BucketModel BucketModel { get; set; } = BucketModel.None;

    /// <summary>A second bucket that is being authorized: the source of a copy, or the current entry of a bucket listing.</summary>
    public (string Bucket, BucketModel Model) OtherBucket { get; set; } = ("", BucketModel.None);

    /// <summary>The tags and ACL of the addressed object; null until they have been read.</summary>
    public StoredObject? Stored { get; set; }

    /// <summary>The tags and ACL of the source of a copy; null until they have been read.</summary>
    public StoredObject? StoredSource { get; set; }

    /// <summary>The last denial might become a permission once the object's tags and ACL have been read.</summary>
    public bool LacksStored { get; private set; }

    /// <summary>The last decision was a denial only because nothing grants the action. No statement denies it.</summary>
    public bool LacksGrant { get; private set; }

    /// <summary>The local id of a version that the request names by another store's id; null if not looked up.</summary>
    public VersionId? FoundVersion { get; set; }

    /// <summary>The request replicates a change to a version from another store, which requires a replication permission.</summary>
    public bool IsReplication => Query.Has("versionId")
        && Operation?.ReplicationAction is not null
        && IsSet(S3Headers.ReplicationRequest);

    /// <summary>The encryption of the addressed multipart upload; null if it is not encrypted or has not been read.</summary>
    public ObjectEncryption? UploadEncryption { get; set; }

    /// <summary>The multipart upload has been read. This happens only if a policy has a condition on it.</summary>
    public bool IsUploadRead { get; set; }

    /// <summary>The last denial might become a permission once the multipart upload has been read.</summary>
    public bool LacksUpload { get; private set; }

    /// <summary>The last denial came from a condition on the request body, which has not been read.</summary>
    public bool LacksDocument { get; private set; }

    /// <inheritdoc cref="AccessRequest.VendedTableName"/>
    internal string? VendedTableName { get; set; }

    /// <summary>If the request addresses a file of an inventory, a call for the bucket that it describes.</summary>
    internal S3Call? InventorySource { private get; set; }

    internal TableNameLookup? FindTableNameAsync => services.FindTableNameAsync;

    /// <summary>The request came through a proxy that does not report the client's address, so a condition on it denies access.</summary>
    public bool IsSourceHidden { get; set; }

    /// <summary>The account that the addressed bucket belongs to, or will belong to.</summary>
    public Account BucketOwner => BucketModel.Owner ?? Signature.Identity.Account;

    /// <summary>The bucket that was authorized, identified by its id so that a later bucket with the same name does not match.</summary>
    public BucketRef BucketRef => new(Bucket, _bucketId);

    /// <summary>Clients use these requests to find out which region to sign for.</summary>
    public override bool IsRegionDiscovery => Operation?.Name is "GetBucketLocation" or "HeadBucket";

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

    /// <summary>Returns a call for authorizing the same caller on another bucket. It has no query and no audit record.</summary>
    public S3Call ForBucket(string bucket) => new(services with { Audit = null }, Http, RequestId)
    {
        Address = new(bucket, "", IsVirtualHost: false),
        Signature = Signature,
        IsSourceHidden = IsSourceHidden,
    };

    /// <summary>As BucketRef, for any bucket that the request names.</summary>
    public BucketRef Locate(string bucket) => bucket == Bucket ? BucketRef : bucket == _otherBucket.Name ? _otherBucket : bucket;

    /// <summary>The owner of an object or an upload of the addressed bucket, from the id in its record.</summary>
    public Account FindOwner(string? stored) => BucketModel.FindOwner(stored, Options);

    public override void Dispose()
    {
        Memory.Dispose();
        services.Audit?.End(this, Audit!);
        base.Dispose();
    }

    /// <summary>Clears the response headers, and sets only the request id and the CORS headers.</summary>
    public void ResetResponse()
    {
        Response.Headers.Clear();
        Response.Headers["x-amz-request-id"] = RequestId;
        Response.Headers["x-amz-id-2"] = ErrorDocument.HostId;
        CorsAnswer.Write(this);
    }

    /// <summary>Checks that the caller may perform an action. Every operation checks its own action before it runs.</summary>
    public S3Error? Authorize(string action, string bucket, string key) =>
        Authorize(action, bucket, key, new AccessSubject(IsNamed: true) { Stored = key == Key && bucket == Bucket ? Stored : null });

    /// <summary>Whether the signer may list the keys that begin with a prefix.</summary>
    public S3Error? AuthorizeListing(string bucket, string prefix) =>
        Authorize("s3:ListBucket", bucket, "", new AccessSubject(IsNamed: true) { Prefix = prefix });

    /// <summary>Whether a listing could show the signer a key or its versions. The audit log keeps its decision.</summary>
    public bool MayList(string bucket, string key, bool withVersions)
    {
        AccessDecision decision = Decision;
        string action = withVersions ? "s3:ListBucketVersions" : "s3:ListBucket";
        bool isAllowed = Authorize(action, bucket, "", new AccessSubject(IsNamed: true) { Prefix = key }) is null;
        Decision = decision;
        return isAllowed;
    }

    /// <summary>Checks an additional permission without changing the decision that the audit log records.</summary>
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

        // The objects of one request can be authorized concurrently, so only the audit log may rely on Decision.
        AccessDecision decision = AccessRules.Decide(new AccessRequest(Signature.Identity, action, bucket, key)
        {
            Policies = policies,
            BucketAccess = stored is null ? access : stored.Open(access),
            ObjectAcl = stored?.Acl,
            IsNewObject = subject.IsNewObject,
            IsAboutOwnKeys = subject.IsAboutOwnKeys,
            Context = context,
            TablesBucket = Options.TablesBucket,
            VendedTableName = VendedTableName,
            MayReadInventory =
                InventorySource is { } source && key == Key && InventoryPermissions.MayReadFiles(this, source),
        });
        Decision = decision;
        LacksGrant = context?.Unknown is null
            && decision.Verdict != AccessVerdict.Allowed
            && decision.Reason is not (AccessReason.StatementDenies or AccessReason.InventoryIsClosed);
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

        if (decision.Reason == AccessReason.InventoryIsClosed)
        {
            LacksStored = false;
            return S3Error.AccessDenied.Because(decision.ToString());
        }

        LacksStored = stored is null
            && !subject.IsNewObject
            && decision.Reason != AccessReason.StatementDenies
            && AclActions.OnObject(action) != AclPermission.None
            && BucketLookup.GetModel(this, bucket).HasAcls(Options);
        return access is { IsClosed: true } && decision.Reason == AccessReason.NothingAllows
            ? S3Error.AccessDenied.Because("Access Denied. A policy applies to the tables bucket only if its Resource names that bucket.")
            : S3Error.AccessDenied;
    }

    /// <summary>The version that the request names; null when it names none.</summary>
    public S3Error? ReadVersion(out VersionId? version)
    {
        if (Query.Find("versionId") is not { } text || FoundVersion is not null)
        {
            version = FoundVersion;
            return null;
        }

        // Reject an empty id too: treating it as absent would delete the current version.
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

    /// <summary>The account that owns the object which a request creates.</summary>
    /// <remarks>An anonymous upload belongs to the bucket's account. Otherwise everybody would have full control of it.</remarks>
    public Account ChooseOwner() => (BucketModel.Ownership ?? Options.ObjectOwnership) switch
    {
        ObjectOwnership.Enforced => BucketOwner,
        ObjectOwnership.Preferred when Header("x-amz-acl") == "bucket-owner-full-control" => BucketOwner,
        _ => Signature.Signer?.Identity.Account ?? BucketOwner,
    };

    /// <summary>Whether a header has the value "true", in any case.</summary>
    public bool IsSet(string header) => string.Equals(Request.Headers[header], "true", StringComparison.OrdinalIgnoreCase);
}
