using System.Collections.Concurrent;
using System.Text;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Encryption;
using Cairn.Objects.Lifecycle;
using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Documents;

namespace Cairn.S3.Settings;

/// <summary>What the settings of a bucket mean to requests.</summary>
public sealed record BucketModel
{
    /// <summary>Accounts whose buckets have no settings, before the memory of them starts empty again.</summary>
    private const int MostOwners = 10_000;

    private ConcurrentDictionary<string, BucketModel>? _owned;

    /// <summary>Of a bucket without settings in the account of the store.</summary>
    public static BucketModel None { get; } = new();

    /// <summary>Of a bucket that does not exist, and so belongs to nobody.</summary>
    public static BucketModel Missing { get; } = new() { Owner = null };

    /// <summary>
    /// Of the token service, which is no bucket: pages of every origin may use it, as in AWS, since a request brings its own proof and a
    /// browser adds none.
    /// </summary>
    public static BucketModel TokenService { get; } = new()
    {
        Cors = new CorsRules([new CorsRule(["*"], ["POST"], ["*"], "x-amz-request-id", MaxAge: "3600")]),
    };

    /// <summary>The account that the bucket belongs to; null when there is no such bucket.</summary>
    public Account? Owner { get; private init; } = Account.Store;

    /// <summary>Who may use the bucket, beside those whom their own policies allow it; null when nothing says so.</summary>
    public BucketAccess? Access { get; private init; }

    /// <summary>Who owns the objects; null when nothing was set for the bucket.</summary>
    public string? Ownership { get; private init; }

    /// <summary>Null when no page of another origin may use it.</summary>
    public CorsRules? Cors { get; private init; }

    /// <summary>How new objects are encrypted that say nothing of it; null: not at all.</summary>
    public EncryptionRequest? Encryption { get; private init; }

    /// <summary>Whether new objects must not be encrypted with keys of the client (SSE-C).</summary>
    public bool BlocksCustomerKeys { get; private init; }

    /// <summary>Null when nothing goes by itself.</summary>
    public LifecycleRules? Lifecycle { get; private init; }

    /// <summary>The tags of the bucket, which conditions of policies compare.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>Whether it has replication rules.</summary>
    public bool HasReplication { get; private init; }

    /// <summary>In bytes; 0: there is none.</summary>
    public long Quota { get; private init; }

    /// <summary>Why nobody can know who may use the bucket; null when the settings were read.</summary>
    public S3Error? Problem { get; private init; }

    /// <summary>Whether the settings may have been lost with part of the only drive's index.</summary>
    public bool IsDamaged { get; private init; }

    /// <summary>The website configuration, or the error that visitors get instead.</summary>
    internal S3Result<WebsiteModel> Website { get; private init; } = S3Error.NoSuchWebsiteConfiguration;

    public static BucketModel Unknown(S3Error problem) => new() { Problem = problem };

    /// <summary>The model of settings that may be lost. They may have asked for encryption, if the store has a key.</summary>
    public static BucketModel Damaged(S3Error problem, bool canEncrypt) =>
        new() { Problem = problem, IsDamaged = true, Encryption = canEncrypt ? new EncryptionRequest(EncryptionKind.SseS3) : null };

    /// <summary>The same of a bucket with that owner. It is made once, and not for every request.</summary>
    /// <param name="owner">As <see cref="BucketDescription.Owner"/>.</param>
    public BucketModel OwnedBy(string owner)
    {
        if (owner.Length == 0)
        {
            return this;
        }

        ConcurrentDictionary<string, BucketModel> owned = LazyInitializer.EnsureInitialized(ref _owned);
        if (owned.TryGetValue(owner, out BucketModel? known))
        {
            return known;
        }

        if (owned.Count >= MostOwners)
        {
            owned.Clear();
        }

        Account account = Account.Of(owner);
        return owned[owner] = this with
        {
            _owned = null,
            Owner = account,
            Access = (Access ?? new BucketAccess(account)) with { Owner = account },
        };
    }

    /// <summary>Returns the same bucket, closed to policies that do not name it.</summary>
    public BucketModel Close() =>
        this with { _owned = null, Access = (Access ?? new BucketAccess(Account.Store)) with { IsClosed = true } };

    /// <summary>Reads all settings that concern every request.</summary>
    public static BucketModel Read(BucketSettings settings)
    {
        try
        {
            return new BucketModel
            {
                Access = ReadAccess(settings),
                Ownership = ObjectOwnership.Read(settings),
                Encryption = BucketEncryption.Read(settings),
                BlocksCustomerKeys = BucketEncryption.BlocksCustomerKeys(settings),
                Lifecycle = ReadLifecycle(settings),
                HasReplication = settings.Find(ReplicationDocument.Name) is not null,
                Quota = BucketQuota.Read(settings),
                Cors = settings.Find(SettingNames.Cors) is { } cors ? CorsRules.Read(cors) : null,
                Website = WebsiteDocument.Find(settings),
            };
        }
        catch (S3Exception exception)
        {
            return Unknown(S3Error.ServiceUnavailable.Because(
                "This release cannot read the bucket's settings, so only root has access. Apply the settings again, or run "
                + $"the release that wrote them. {exception.Error.Message}"));
        }
    }

    /// <summary>Whether access control lists count in the bucket.</summary>
    public bool HasAcls(S3Options options) => (Ownership ?? options.ObjectOwnership) != ObjectOwnership.Enforced;

    /// <summary>The owner of an object or an upload, from the id in its record.</summary>
    public Account FindOwner(string? stored, S3Options options) =>
        stored is not null && HasAcls(options) ? Account.Of(stored) : Owner ?? Account.Store;

    // Rules that only a newer release can read keep nobody from the bucket; the pass names them.
    private static LifecycleRules? ReadLifecycle(BucketSettings settings)
    {
        try
        {
            return LifecycleDocument.Find(settings) is { AreOff: false } rules ? rules : null;
        }
        catch (S3Exception)
        {
            return null;
        }
    }

    private static BucketAccess? ReadAccess(BucketSettings settings)
    {
        string? policy = settings.Find(SettingNames.Policy);
        string? block = settings.Find(SettingNames.PublicAccessBlock);
        AccessControlList? acl = AclDocument.Find(settings);
        return policy is null && block is null && acl is null ? null : new BucketAccess(Account.Store)
        {
            Acl = acl,
            Policy = policy is null ? null
                : PolicyParser.ParseBucketPolicy(settings.Bucket, Encoding.UTF8.GetBytes(policy), out string? problem)
                ?? throw new S3Exception(S3Error.MalformedPolicy.Because(problem!)),
            PublicAccessBlock = PublicAccess.Read(block),
        };
    }
}
