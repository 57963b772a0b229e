using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Conditions;
using Cairn.S3.Requests;
using Cairn.S3.Settings;

namespace Cairn.S3.Objects;

/// <summary>The object that a copy reads, from x-amz-copy-source.</summary>
internal sealed record CopySource(string Bucket, string Key)
{
    /// <summary>The version as the client names it; null: the current one.</summary>
    public string? VersionText { get; private init; }

    /// <summary>The version; known once the caller is authorised.</summary>
    public VersionId? Version { get; private set; }

    /// <summary>The bytes that a part copies; a copy of a whole object has none.</summary>
    public const string RangeHeader = Header + "-range";

    private const string Header = "x-amz-copy-source";
    private const string VersionParameter = "?versionId=";

    /// <summary>Reads "bucket/key?versionId=...", encoded once, with or without a slash in front.</summary>
    /// <remarks>A plus is a space, other than in a path: many clients encode the source as a form does.</remarks>
    public static S3Error? TryParse(S3Call call, out CopySource? source)
    {
        source = null;
        string header = call.Header(Header) ?? "";
        ReadOnlySpan<char> text = header;
        string? version = null;
        int question = text.LastIndexOf(VersionParameter);
        if (question >= 0)
        {
            version = VersionName.Normalize(text[(question + VersionParameter.Length)..].ToString());
            if (version is null)
            {
                return Invalid("Invalid version id specified", header);
            }

            text = text[..question];
        }

        if (!UriText.TryDecode(text, plusIsSpace: true, out string decoded))
        {
            return Invalid("Invalid copy source encoding", header);
        }

        string path = decoded.StartsWith('/') ? decoded[1..] : decoded;
        if (path.StartsWith("arn:", StringComparison.Ordinal))
        {
            return S3Error.NotImplemented
                .Because("Access points are not implemented. Specify the source as bucket/key.")
                .With("ArgumentName", Header)
                .With("ArgumentValue", header);
        }

        int slash = path.IndexOf('/', StringComparison.Ordinal);
        if (slash < 0 || slash == path.Length - 1)
        {
            return Invalid("Copy Source must mention the source bucket and key: sourcebucket/sourcekey", header);
        }

        source = new CopySource(path[..slash], path[(slash + 1)..]) { VersionText = version };
        return BucketName.IsPossible(source.Bucket)
            ? ObjectKey.Check(source.Key)
            : Invalid("Invalid copy source bucket name", header);
    }

    /// <summary>
    /// Whether the signer may read the source: a right of its own besides that to write the destination.
    /// </summary>
    public async ValueTask<S3Error?> AuthorizeAsync(S3Call call)
    {
        BucketModel model = call.BucketModel;
        if (Bucket != call.Bucket)
        {
            model = await BucketLookup.LoadAsync(call, Bucket);
            call.OtherBucket = (Bucket, model);
        }

        S3Error? error = Authorize(call);
        bool lacksStored = error is not null && call.LacksStored;
        if (error is null || lacksStored)
        {
            Version = VersionName.IsOrigin(VersionText, out Guid origin) ? await VersionName.FindAsync(call, Bucket, Key, origin)
                : VersionId.TryParse(VersionText, out VersionId version) ? version
                : null;
        }

        if (lacksStored)
        {
            (error, call.StoredSource) = await AccessInputs.ReadAsync(call, Bucket, Key, Version);
            error ??= Authorize(call);
        }

        ObjectError missing = await MissingKeys.FindAsync(call, error, Bucket, Key, VersionText);
        if (missing != ObjectError.None)
        {
            return ToError(missing);
        }

        return error ?? (model.Owner is { } owner
            ? CommonHeaders.CheckOwner(call, "x-amz-source-expected-bucket-owner", owner)
            : ToError(ObjectError.NoSuchBucket));
    }

    /// <summary>Whether the signer may read the source's tags, and give them to the destination. For a source that has some.</summary>
    public S3Error? AuthorizeTags(S3Call call, ObjectDescription source)
    {
        call.StoredSource = AccessInputs.ToStored(call, Bucket, source);
        return call.AuthorizeOther(VersionText is null ? "s3:GetObjectTagging" : "s3:GetObjectVersionTagging", Bucket, Key, VersionText)
            ?? call.Authorize("s3:PutObjectTagging", call.Bucket, call.Key);
    }

    /// <summary>The error when the source that is copied must not be. A copy never answers 304.</summary>
    public S3Error? Check(S3Call call, ObjectDescription source)
    {
        if (call.StoredSource is not null || source.Owner is not null)
        {
            // Another version may have taken the place of the one that decided, or another account may own this one.
            call.StoredSource = AccessInputs.ToStored(call, Bucket, source);
            if (Authorize(call) is { } denied)
            {
                return denied;
            }
        }

        return ReadConditions.Read(call, isCopySource: true).FindFailed(source) is { } failed
            ? S3Error.PreconditionFailed.With("Condition", $"{Header}-{failed}")
            : null;
    }

    /// <summary>The S3 error for a store error of the source; it names the source, not the destination.</summary>
    public S3Error ToError(ObjectError error)
    {
        S3Error answer = error == ObjectError.VersionIsDeleteMarker
            ? S3Error.InvalidRequest.Because(
                "The source of a copy request may not specifically refer to a delete marker by version id.")
            : error.ToS3();
        return answer.With("BucketName", Bucket).With("Key", Key).With("Resource", $"/{Bucket}/{Key}");
    }

    private S3Error? Authorize(S3Call call) =>
        call.AuthorizeOther(VersionText is null ? "s3:GetObject" : "s3:GetObjectVersion", Bucket, Key, VersionText);

    private static S3Error Invalid(string message, string header) => S3Error.InvalidArgument
        .Because(message)
        .With("ArgumentName", Header)
        .With("ArgumentValue", header);
}
