using System.Globalization;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Replication;

/// <summary>The headers by which MinIO and RustFS hand over versions of a bucket that they replicate.</summary>
/// <remarks>
/// They count only in a request that names a version and says that it replicates; that takes rights of its own (OperationRow).
/// See: docs/migrate/migrate.md.
/// </remarks>
internal static class ReplicationHeaders
{
    public const string DeleteMarker = "x-minio-source-deletemarker";
    public const string Status = "x-amz-replication-status";
    public const string Modified = "x-minio-source-mtime";

    private const string ETag = "x-minio-source-etag";

    /// <summary>A mark has 50 characters. The limit leaves space for further fields.</summary>
    private const int MaxMarkLength = 128;

    /// <summary>What requests that replicate may have, and no other.</summary>
    public static readonly string[] Guarded = [S3Headers.ReplicationRequest, DeleteMarker, "versionId"];

    /// <summary>Whether the version that the request names is to be made by it.</summary>
    public static bool MakeVersion(S3Call call) =>
        call.IsReplication && (call.Operation?.Name == "PutObject" || call.IsSet(DeleteMarker));

    /// <summary>Whether a read asks for a migration's mark and may see it. The mark contains a digest of the tags and locks.</summary>
    public static bool MaySeeMark(S3Call call, ObjectDescription version) =>
        call.Request.Headers.ContainsKey(VersionOrigin.MigrationMark) && call.MaySee("s3:ReplicateObject", version);

    /// <summary>Has a request say which version is handed over, and ask for nothing that only the other store knows.</summary>
    public static S3Error? TryComplete(S3Call call, PutRequest request, out PutRequest completed)
    {
        S3Error? error = TryReadOrigin(call, out VersionOrigin? origin);
        string mark = call.Request.Headers[VersionOrigin.MigrationMark].ToString();
        if (mark.Length > MaxMarkLength || !mark.All(character => char.IsAsciiLetterOrDigit(character) || character == '.'))
        {
            error ??= Refuse(VersionOrigin.MigrationMark, mark, $"The header may have up to {MaxMarkLength} letters, digits and dots.");
        }

        AwsLabels labels = call.Options.AwsLabels;
        completed = request with
        {
            Origin = origin,
            Metadata = mark.Length == 0 ? request.Metadata : [.. request.Metadata, new(VersionOrigin.MigrationMark, mark)],

            // The name of a key of the other store means nothing here, and the data comes in clear. A migration names no key.
            Encryption = request.Encryption?.Kind == EncryptionKind.SseKms && mark.Length == 0
                ? labels.Admit(call.BucketModel.Encryption) ?? new EncryptionRequest(EncryptionKind.SseS3)
                : request.Encryption,
            StorageClass = labels.Accepts(request.StorageClass) ? request.StorageClass : StorageClasses.Standard,
        };

        // Such a version can be replaced, which no lock would stop.
        return error
            ?? (origin!.IsNullVersion && (request.Retention is not null || request.LegalHold == true)
                ? ObjectError.NullVersion.ToS3()
                : null);
    }

    /// <summary>Reads which version is handed over.</summary>
    /// <param name="call">Replicates.</param>
    /// <param name="origin">Id, date and ETag.</param>
    public static S3Error? TryReadOrigin(S3Call call, out VersionOrigin? origin)
    {
        origin = null;
        string text = call.Query.Find("versionId") ?? "";
        if (!VersionName.IsOrigin(text, out Guid id) && text != "null")
        {
            return Refuse("versionId", text, "The ID of a version replicated from another store must be a UUID or 'null'.");
        }

        // An upload hears the date when it is completed.
        DateTimeOffset modified = DateTimeOffset.UnixEpoch;
        S3Error? error = call.Operation?.Name == "CreateMultipartUpload" ? null : TryReadDate(call, out modified);
        origin = Make(call, id, modified);
        return error;
    }

    /// <summary>Reads what the completion of an upload says of the version, whose id was said when the upload began.</summary>
    /// <param name="call">The completion.</param>
    /// <param name="origin">Date and ETag; null: the request does not replicate.</param>
    public static S3Error? TryReadCompletion(S3Call call, out VersionOrigin? origin)
    {
        origin = null;
        if (!call.IsSet(S3Headers.ReplicationRequest))
        {
            return null;
        }

        S3Error? error = TryReadDate(call, out DateTimeOffset modified);
        origin = Make(call, Guid.Empty, modified);
        return error;
    }

    private static VersionOrigin Make(S3Call call, Guid id, DateTimeOffset modified) =>
        new(id, modified) { ETag = call.Request.Headers[ETag].ToString().Trim('"') };

    /// <summary>The S3 error for a store error of a version that another store hands over.</summary>
    public static async ValueTask<S3Error> ToErrorAsync(S3Call call, ObjectError error) => error switch
    {
        ObjectError.NodesOutdated when call.Request.Headers.ContainsKey(VersionOrigin.MigrationMark)
            && await call.Store.RequireAsync(StoreFeature.MigrationMarks, call.Cancellation) is { } obstacle =>
            S3Error.ServiceUnavailable.Because($"Not all nodes support 'cairn migrate' yet. {obstacle}"),
        ObjectError.NodesOutdated when await call.Store.RequireAsync(StoreFeature.Origins, call.Cancellation) is { } obstacle =>
            S3Error.ServiceUnavailable.Because($"Not all nodes support versions replicated from another store yet. {obstacle}"),
        ObjectError.VersioningRequired => S3Error.InvalidBucketState.Because(
            "Versions replicated from another store keep their IDs, which requires versioning. Enable versioning on the bucket."),
        ObjectError.DateAhead => error.ToS3().With("ArgumentName", Modified),
        _ => error.ToS3(),
    };

    private static S3Error? TryReadDate(S3Call call, out DateTimeOffset modified)
    {
        string text = call.Request.Headers[Modified].ToString();
        return DateTimeOffset.TryParse(
                text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out modified)
            && modified > DateTimeOffset.UnixEpoch
                ? null
                : Refuse(
                    Modified, text,
                    "The header must contain the time when the source store created the version, such as 2026-01-31T12:00:00Z.");
    }

    private static S3Error Refuse(string name, string value, string reason) =>
        S3Error.InvalidArgument.Because(reason).With("ArgumentName", name).With("ArgumentValue", value);
}
