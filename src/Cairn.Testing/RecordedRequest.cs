using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Testing;

/// <summary>A request that a <see cref="CairnServer"/> received, with its outcome. Bodies are not recorded.</summary>
public sealed class RecordedRequest
{
    internal RecordedRequest(S3Call call, int statusCode, S3Fault? fault)
    {
        Operation = call.OperationName;
        Bucket = call.Bucket.Length == 0 ? null : call.Bucket;
        Key = call.Key.Length == 0 ? null : call.Key;
        AccessKey = call.Signature.Signer?.Credential.AccessKey;
        Method = call.Request.Method;
        PathAndQuery = call.Http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        Headers = call.Request.Headers.ToDictionary(pair => pair.Key, pair => pair.Value.ToString(), StringComparer.OrdinalIgnoreCase);
        StatusCode = statusCode;
        ErrorCode = statusCode == 0 ? null : call.Error?.Code;
        Fault = fault;
    }

    /// <summary>The name of the operation, such as "PutObject" or "AssumeRole", or null if the request matches none.</summary>
    public string? Operation { get; }

    /// <summary>The bucket, or null if the request names none.</summary>
    public string? Bucket { get; }

    /// <summary>The decoded key of the object, or null if the request names none.</summary>
    public string? Key { get; }

    /// <summary>The access key that signed the request, or null if the request has no valid signature.</summary>
    public string? AccessKey { get; }

    /// <summary>The HTTP method.</summary>
    public string Method { get; }

    /// <summary>The path and the query, encoded as the client sent them.</summary>
    public string PathAndQuery { get; }

    /// <summary>The request headers. Their names are not case-sensitive.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; }

    /// <summary>The HTTP status of the response, or 0 if the connection was closed before a response.</summary>
    public int StatusCode { get; }

    /// <summary>The error code of the response, such as "NoSuchKey", or null if it has none.</summary>
    public string? ErrorCode { get; }

    /// <summary>The injected fault that matched the request, or null.</summary>
    public S3Fault? Fault { get; }

    /// <summary>Returns the operation, the path and the outcome, for the messages of failed assertions.</summary>
    public override string ToString() => $"{Operation ?? Method} {PathAndQuery} {StatusCode} {ErrorCode}".TrimEnd();
}
