using System.Security.Authentication;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects.Encryption;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Conditions;
using Microsoft.AspNetCore.Connections.Features;

namespace Cairn.S3.Requests;

/// <summary>What conditions of policies may ask about a request to the S3 or the admin API.</summary>
/// <remarks>
/// Invariant: a value that exists, but is not known before the operation has read the object or the body, refuses the request.
/// Taken for absent, a statement that denies by it would not count.
/// </remarks>
/// <param name="call">The request.</param>
/// <param name="bucket">Of the resource that is asked for: a request can be about several.</param>
/// <param name="key">Of the resource.</param>
/// <param name="subject">What else is known about the resource.</param>
internal sealed class S3RequestContext(S3Call call, string bucket, string key, AccessSubject subject) : RequestContext
{
    private const string HeaderKey = "s3:x-amz-";

    private XmlElement? _document;

    /// <summary>The key that a policy compared and that cannot be known; null while there is none.</summary>
    public string? Unknown { get; private set; }

    /// <summary>Reading the object would help.</summary>
    public bool LacksStored { get; private set; }

    /// <summary>Reading the upload would help.</summary>
    public bool LacksUpload { get; private set; }

    /// <summary>Reading the body would help.</summary>
    public bool LacksDocument { get; private set; }

    /// <summary>The error for a request that compares it.</summary>
    public S3Error Refuse() => S3Error.AccessDenied.Because(
        $"Access Denied: a policy condition uses {Unknown}, which this server cannot determine before it runs the operation.");

    public override ConditionValue Find(string name, string tag) => name switch
    {
        "aws:SourceIp" => call.IsSourceHidden ? Refuse(name) : ConditionValue.Of(call.Http.Connection.RemoteIpAddress),
        "aws:SecureTransport" => ConditionValue.Of(call.Request.IsHttps),
        "aws:UserAgent" => Header("User-Agent"),
        "aws:Referer" => Header("Referer"),
        "aws:CurrentTime" or "aws:EpochTime" => ConditionValue.Of(call.Time.GetUtcNow()),
        "aws:RequestedRegion" => ConditionValue.Of(call.Options.Region),
        "s3:authType" => ConditionValue.Of(AuthType),
        "s3:signatureversion" => ConditionValue.Of(SignatureVersion),
        "s3:signatureAge" => FindSignatureAge(),
        "s3:TlsVersion" => FindTlsVersion(),
        "s3:prefix" => ConditionValue.Of(subject.Prefix ?? call.Query.Find("prefix")),
        "s3:delimiter" => Query("delimiter"),
        "s3:max-keys" => Query("max-keys"),
        "s3:VersionId" => ConditionValue.Of(FindVersion()),
        "s3:if-match" => Header("If-Match"),
        "s3:if-none-match" => Header("If-None-Match"),
        "s3:ObjectCreationOperation" => ConditionValue.Of(
            call.Operation?.Name is "PutObject" or "CopyObject" or "CompleteMultipartUpload" or "PostObject"),
        "s3:RequestObjectTag/" => FindTag(FindObjectTags(name), tag),
        "s3:RequestObjectTagKeys" => FindTagKeys(FindObjectTags(name)),
        "aws:RequestTag/" => FindTag(FindBucketTags(name), tag),
        "aws:TagKeys" => FindTagKeys(FindBucketTags(name)),
        "s3:LocationConstraint" => ConditionValue.Of(
            call.Operation?.Name == "CreateBucket" ? FindText(name, "CreateBucketConfiguration", "LocationConstraint") : null),
        "s3:object-lock-legal-hold" => ConditionValue.Of(
            call.Operation?.Name == "PutObjectLegalHold" ? FindText(name, "LegalHold", "Status") : call.Header(S3Headers.LegalHold)),
        "s3:object-lock-mode" => ConditionValue.Of(FindRetention(name, "Mode", S3Headers.LockMode)),
        "s3:object-lock-retain-until-date" or "s3:object-lock-remaining-retention-days" => FindLockEnd(name),
        "s3:ExistingObjectTag/" => bucket.Length == 0 ? default : FindStoredTag(tag),
        "s3:BucketTag/" or "aws:ResourceTag/" => FindTag(BucketLookup.GetModel(call, bucket).Tags, tag),
        "s3:" + S3Headers.Encryption or "s3:" + S3Headers.KmsKey or "s3:" + S3Headers.CustomerAlgorithm =>
            FindEncryption(name["s3:".Length..]),
        _ => name.StartsWith(HeaderKey, StringComparison.Ordinal)
            ? ConditionValue.Of(call.Header(name["s3:".Length..]))
            : FindConstant(name),
    };

    private string? AuthType => call.Signature.Mechanism switch
    {
        SignatureMechanism.None => null,
        SignatureMechanism.QueryV4 or SignatureMechanism.QueryV2 => "REST-QUERY-STRING",
        SignatureMechanism.FormV4 or SignatureMechanism.FormV2 => "POST",
        _ => "REST-HEADER",
    };

    private string? SignatureVersion => call.Signature.Mechanism switch
    {
        SignatureMechanism.None or SignatureMechanism.Secret => null,
        // A cookie stands for a signature that was just made: a policy that wants the best kind means no browser.
        SignatureMechanism.HeaderV4 or SignatureMechanism.QueryV4 or SignatureMechanism.FormV4 or SignatureMechanism.Cookie =>
            SigV4Signature.Algorithm,
        _ => "AWS",
    };

    /// <summary>What a request would have sent for an object that is encrypted so.</summary>
    internal static string? FindEncryptionHeader(string header, ObjectEncryption? encryption) => (header, encryption?.Kind) switch
    {
        (S3Headers.Encryption, EncryptionKind.SseS3) => ServerSideEncryption.Aes256,
        (S3Headers.Encryption, EncryptionKind.SseKms) => ServerSideEncryption.Kms,
        (S3Headers.KmsKey, EncryptionKind.SseKms) => encryption!.KeyId,
        (S3Headers.CustomerAlgorithm, EncryptionKind.SseC) => ServerSideEncryption.Aes256,
        _ => null,
    };

    private ConditionValue Refuse(string name)
    {
        Unknown ??= name;
        return default;
    }

    private ConditionValue FindStoredTag(string tag)
    {
        if (key.Length > 0 && subject.Stored is { } stored)
        {
            return FindTag(stored.Tags, tag);
        }

        LacksStored |= key.Length > 0;
        return key.Length > 0 ? Refuse($"s3:ExistingObjectTag/{tag}") : default;
    }

    // A part is encrypted like its upload, and does not repeat the headers. First it is judged by what it says, as a small object would
    // be; where that refuses it, by its upload.
    private ConditionValue FindEncryption(string header)
    {
        if (call.IsUploadRead)
        {
            return ConditionValue.Of(FindEncryptionHeader(header, call.UploadEncryption));
        }

        LacksUpload |= call.Operation?.Name is "UploadPart" or "UploadPartCopy" or "CompleteMultipartUpload";
        return ConditionValue.Of(call.Header(header));
    }

    /// <summary>The document in the body; null if the body is empty or has not been read.</summary>
    private XmlElement? FindDocument(string name, string root)
    {
        if (call.Document is { } body)
        {
            return body.IsEmpty ? null : _document ??= XmlInput.Parse(body, root);
        }

        LacksDocument = true;
        Refuse(name);
        return null;
    }

    private string? FindText(string name, string root, string element) => FindDocument(name, root)?.ChildText(element)?.Trim();

    private string? FindRetention(string name, string element, string header) =>
        call.Operation?.Name == "PutObjectRetention" ? FindText(name, "Retention", element) : call.Header(header);

    private ConditionValue FindLockEnd(string name)
    {
        if (FindRetention(name, "RetainUntilDate", S3Headers.RetainUntil) is not { } text)
        {
            return default;
        }

        if (!LockText.TryParseDate(text, out DateTimeOffset until))
        {
            return Refuse(name);
        }

        // A day that has begun counts, so that a longest period of ten days leaves no room for an eleventh.
        return name == "s3:object-lock-retain-until-date"
            ? ConditionValue.Of(until)
            : ConditionValue.Of((long)Math.Ceiling((until - call.Time.GetUtcNow()).TotalDays));
    }

    private ConditionValue Header(string name) =>
        ConditionValue.Of(call.Request.Headers[name].ToString() is { Length: > 0 } text ? text : null);

    private ConditionValue Query(string name) => ConditionValue.Of(call.Query.Find(name));

    private string? FindVersion() => VersionName.Normalize(subject.IsNamed ? call.Query.Find("versionId") : subject.Version);

    // In milliseconds. Some signatures do not say when they were made: links of version 2 name their end.
    private ConditionValue FindSignatureAge()
    {
        if (call.Signature.Mechanism is SignatureMechanism.Cookie or SignatureMechanism.Secret)
        {
            return ConditionValue.Of(0L);
        }

        string? stamp = call.Signature.Mechanism switch
        {
            SignatureMechanism.None => null,
            SignatureMechanism.QueryV4 => call.Query.Find("X-Amz-Date"),
            _ => call.Request.Headers["x-amz-date"].ToString(),
        };
        return stamp is not null && SigV4Time.TryParse(stamp, out DateTimeOffset signed)
            ? ConditionValue.Of((long)call.Authenticator.Clock.GetAge(signed).TotalMilliseconds)
            : call.Signature.Mechanism == SignatureMechanism.None ? default
            : Refuse("s3:signatureAge");
    }

    private ConditionValue FindTlsVersion() => ConditionValue.Of(call.Http.Features.Get<ITlsHandshakeFeature>()?.Protocol switch
    {
        SslProtocols.Tls12 => "1.2",
        SslProtocols.Tls13 => "1.3",
        _ => null,
    });

    private static ConditionValue FindTag(IReadOnlyList<KeyValuePair<string, string>> tags, string name) =>
        ConditionValue.Of(tags.FirstOrDefault(tag => tag.Key == name).Value);

    private static ConditionValue FindTagKeys(IReadOnlyList<KeyValuePair<string, string>> tags) =>
        tags.Count > 0 ? ConditionValue.Of(tags.Select(tag => tag.Key).ToArray()) : default;

    private IReadOnlyList<KeyValuePair<string, string>> FindObjectTags(string name)
    {
        if (call.Operation?.Name == "PutObjectTagging")
        {
            return FindDocument(name, "Tagging")?.Child("TagSet") is { } set ? TagSet.Parse(set, TagSet.MaxOfObject) : [];
        }

        if (TagSet.TryParseHeader(call.Header("x-amz-tagging"), out IReadOnlyList<KeyValuePair<string, string>> tags) is null)
        {
            return tags;
        }

        Refuse("s3:RequestObjectTag");
        return [];
    }

    private IReadOnlyList<KeyValuePair<string, string>> FindBucketTags(string name)
    {
        XmlElement? set = call.Operation?.Name switch
        {
            "CreateBucket" => FindDocument(name, "CreateBucketConfiguration")?.Child("Tags"),
            "PutBucketTagging" => FindDocument(name, "Tagging")?.Child("TagSet"),
            _ => null,
        };
        return set is null ? [] : TagSet.Parse(set, TagSet.MaxOfBucket);
    }
}
