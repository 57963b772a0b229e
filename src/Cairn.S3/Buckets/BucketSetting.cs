using System.Text;
using Cairn.Delivery.Events;
using Cairn.Delivery.Replication;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.S3.Encryption;
using Cairn.S3.Requests;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Buckets;

/// <summary>A setting of a bucket that clients put, get and delete as one document.</summary>
/// <remarks>
/// Purpose: all that such settings have in common. A new one is an instance here, and three rows of the operation table.
/// Invariants: only what was read and found right is kept, and it is answered as it is kept.
/// </remarks>
/// <param name="Name">Under which it is kept; never to be changed.</param>
/// <param name="Missing">The answer where it was never set.</param>
/// <param name="Parse">Reads what a client sent, and returns what is kept (null: nothing). Throws S3Exception.</param>
internal sealed record BucketSetting(string Name, S3Error Missing, Func<S3Call, ReadOnlyMemory<byte>, string?> Parse)
{
    public static readonly BucketSetting Policy = new(SettingNames.Policy, S3Error.NoSuchBucketPolicy, BucketPolicy.Parse)
    {
        ContentType = "application/json",
        PutStatus = StatusCodes.Status204NoContent,
        FindObstacle = BucketPolicy.FindObstacle,
        PrepareAsync = BucketPolicy.PrepareAsync,
    };

    public static readonly BucketSetting PublicAccessBlock =
        new(SettingNames.PublicAccessBlock, S3Error.NoSuchPublicAccessBlock, static (_, document) => PublicAccess.Parse(document));

    public static readonly BucketSetting Ownership =
        new(SettingNames.Ownership, S3Error.OwnershipControlsNotFound, static (_, document) => ObjectOwnership.Parse(document))
        {
            FindDefault = static call => ObjectOwnership.Render(call.Options.ObjectOwnership),
            FindObstacle = ObjectOwnership.FindObstacle,
            Deleted = ObjectOwnership.Deleted,
        };

    public static readonly BucketSetting Cors =
        new(SettingNames.Cors, S3Error.NoSuchCorsConfiguration, static (_, document) => CorsRules.Parse(document));

    public static readonly BucketSetting Website =
        new(SettingNames.Website, S3Error.NoSuchWebsiteConfiguration, static (_, document) => WebsiteDocument.Parse(document));

    public static readonly BucketSetting Encryption =
        new(BucketEncryption.Name, S3Error.NoSuchEncryptionConfiguration, static (_, document) => BucketEncryption.Parse(document))
        {
            PrepareAsync = PrepareEncryptionAsync,
        };

    public static readonly BucketSetting Lifecycle = new(
        SettingNames.Lifecycle,
        S3Error.NoSuchLifecycleConfiguration,
        static (call, document) => LifecycleDocument.Parse(document, call.Options.AwsLabels))
    {
        PrepareAsync = static (call, text) =>
            LifecycleDocument.Load(text).HasTransitions ? LabelSupport.RequireAsync(call) : default,
    };

    public static readonly BucketSetting Notification =
        new(NotificationDocument.Name, S3Error.InternalError, static (_, document) => NotificationDocument.Parse(document))
        {
            FindDefault = static _ => NotificationDocument.Render([]),
            PrepareAsync = DeliverySettings.PrepareEventsAsync,
        };

    public static readonly BucketSetting Replication = new(
        ReplicationDocument.Name, S3Error.NoSuchReplicationConfiguration, static (_, document) => ReplicationDocument.Parse(document))
    {
        PrepareAsync = DeliverySettings.PrepareReplicationAsync,

        // AWS answers 204, which MinIO's clients take for a failure. Those of AWS take both.
        DeleteStatus = StatusCodes.Status200OK,
    };

    public string ContentType { get; private init; } = "application/xml";

    /// <summary>Of the answer to a client that has put it.</summary>
    public int PutStatus { get; private init; } = StatusCodes.Status200OK;

    /// <summary>The same, when it has deleted it.</summary>
    public int DeleteStatus { get; private init; } = StatusCodes.Status204NoContent;

    /// <summary>The error when the bucket's other settings forbid a new text.</summary>
    public Func<BucketSettings, string, S3Error?>? FindObstacle { get; private init; }

    /// <summary>What has to be so in the store before a text is kept; null: nothing.</summary>
    public Func<S3Call, string, ValueTask<S3Error?>>? PrepareAsync { get; private init; }

    /// <summary>The text that marks the setting as deleted, where that differs from never having been set.</summary>
    public string? Deleted { get; private init; }

    /// <summary>What counts where nothing was set; null: the setting is then missing.</summary>
    public Func<S3Call, string>? FindDefault { get; private init; }

    public async Task<S3Error?> PutAsync(S3Call call)
    {
        ReadOnlyMemory<byte> document = await BufferedBody.ReadAsync(call, needsIntegrity: false);
        if (document.IsEmpty)
        {
            return S3Error.MissingRequestBody;
        }

        if (Parse(call, document) is not { } text)
        {
            return await UpdateAsync(call, settings => settings.With(Name, null));
        }

        if (PrepareAsync is not null && await PrepareAsync(call, text) is { } problem)
        {
            return problem;
        }

        S3Error? obstacle = null;
        S3Error? error = await UpdateAsync(call, settings =>
        {
            obstacle = FindObstacle?.Invoke(settings, text);
            return obstacle is null ? settings.With(Name, text) : settings;
        });
        call.Response.StatusCode = PutStatus;
        return error ?? obstacle;
    }

    public async Task<S3Error?> GetAsync(S3Call call)
    {
        S3Result<string> text = await FindAsync(call);
        if (!text.IsOk)
        {
            return text.Error;
        }

        byte[] document = Encoding.UTF8.GetBytes(text.Value);
        call.Response.ContentType = ContentType;
        call.Response.ContentLength = document.Length;
        await call.Response.BodyWriter.WriteAsync(document, call.Cancellation);
        return null;
    }

    public async Task<S3Error?> DeleteAsync(S3Call call)
    {
        call.Response.StatusCode = DeleteStatus;
        return await UpdateAsync(call, settings => settings.With(Name, Deleted));
    }

    /// <summary>The text of the setting, or the error that says that it is not set.</summary>
    public async Task<S3Result<string>> FindAsync(S3Call call)
    {
        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk)
        {
            return bucket.Error.ToS3();
        }

        ObjectResult<BucketSettings> settings = await call.Store.GetBucketSettingsAsync(bucket.Value, call.Cancellation);
        return !settings.IsOk ? settings.Error.ToS3()
            : (settings.Value.Find(Name) ?? FindDefault?.Invoke(call)) is { } text && text != Deleted ? text
            : Missing.With("BucketName", call.Bucket);
    }

    /// <summary>Refuses a value that a node of an earlier release could not read, until there is no such node.</summary>
    public static async ValueTask<S3Error?> AllowWiderAsync(S3Call call, string subject) =>
        await call.Store.Documents.AllowWiderSettingsAsync(subject, call.Cancellation) is { } obstacle
            ? S3Error.ServiceUnavailable.Because(obstacle)
            : null;

    /// <summary>Changes settings of the addressed bucket in one step.</summary>
    public static async Task<S3Error?> UpdateAsync(S3Call call, Func<BucketSettings, BucketSettings> change)
    {
        DocumentResult result = await call.Store.UpdateBucketSettingsAsync(call.BucketRef, change, call.Cancellation);
        return result.Error switch
        {
            ObjectError.None => null,
            ObjectError.NodesOutdated => S3Error.ServiceUnavailable.Because(
                $"Not all nodes support bucket settings yet. {result.Problem}"),
            _ => result.Error.ToS3(),
        };
    }

    /// <summary>Nobody could write into a bucket whose key is missing, and an older program would do so without encryption.</summary>
    private static async ValueTask<S3Error?> PrepareEncryptionAsync(S3Call call, string text)
    {
        (EncryptionRequest? request, bool hasBlockedTypes) = BucketEncryption.Describe(text);
        if (hasBlockedTypes && await AllowWiderAsync(call, BucketEncryption.Blocked) is { } tooEarly)
        {
            return tooEarly;
        }

        request = call.Options.AwsLabels.Admit(request);
        if (request is null)
        {
            return null;
        }

        ObjectError error = await call.Store.CheckEncryptionAsync(request, call.Cancellation);
        if (error is not (ObjectError.None or ObjectError.NodesOutdated))
        {
            return error.ToS3();
        }

        if (request.Label is not null)
        {
            return await LabelSupport.RequireAsync(call);
        }

        return await EncryptionHeaders.RequireSupportAsync(call);
    }
}
