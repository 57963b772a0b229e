using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Requests;

/// <summary>What an error means for the request that it ends, and the elements that AWS takes from the request.</summary>
internal static class RequestErrors
{
    /// <summary>Headers, and what AWS calls their conditions.</summary>
    private static readonly (string Header, string Name)[] WriteConditions =
    [
        ("If-Match", "If-Match"),
        ("If-None-Match", "If-None-Match"),
        ("x-amz-if-match-size", "If-Match-Size"),
        ("x-amz-if-match-last-modified-time", "If-Match-Last-Mod-Time"),
    ];

    /// <summary>Completes an error on its way out.</summary>
    public static S3Error Complete(S3Call call, S3Error error)
    {
        error = ForCondition(error, IsConditionalWrite(call.Request));
        if (error.Code == S3Error.NoSuchKey.Code
            && call.AuthorizeListing(error.Find("BucketName") ?? call.Bucket, error.Find("Key") ?? call.Key) is { } denied)
        {
            // Whoever may not list a key shall not find out whether it exists.
            return denied;
        }

        return error.Code switch
        {
            "NoSuchVersion" => error.With("VersionId", call.Query.Find("versionId")),
            "PreconditionFailed" => error.With("Condition", ConditionOf(call)),
            "MethodNotAllowed" => error
                .With("Method", call.Request.Method)
                // The only method that an object's own state forbids is reading, of a delete marker.
                .With("ResourceType", call.Operation is null ? NameOf(call.Address.Level) : "DeleteMarker"),
            _ => error,
        };
    }

    /// <summary>
    /// The error of a write that may have happened. Clients repeat codes from 500 on by themselves: a conditional write
    /// would then fail because of its own success. They leave a conflict to the application, which reads first.
    /// </summary>
    public static S3Error ForCondition(S3Error error, bool isConditional) =>
        isConditional && (error == S3Error.OutcomeUnknown || error == S3Error.InternalError || error == S3Error.OutOfMemory)
            ? S3Error.ConditionalRequestConflict.Because(
                "The conditional write may or may not have taken effect. Read the object before you retry.")
            : error;

    private static bool IsConditionalWrite(HttpRequest request) =>
        (request.Headers.IfMatch.Count > 0 || request.Headers.IfNoneMatch.Count > 0)
        && !HttpMethods.IsGet(request.Method)
        && !HttpMethods.IsHead(request.Method);

    // A delete may have three conditions, and the store does not say which of them failed: then none is named.
    private static string? ConditionOf(S3Call call)
    {
        string? found = null;
        foreach ((string header, string name) in WriteConditions)
        {
            if (call.Header(header) is not null)
            {
                if (found is not null)
                {
                    return null;
                }

                found = name;
            }
        }

        return found;
    }

    private static string NameOf(ResourceLevel level) => level.ToString().ToUpperInvariant();
}
