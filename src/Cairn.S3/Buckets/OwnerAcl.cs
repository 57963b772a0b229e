using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.S3.Requests;

namespace Cairn.S3.Buckets;

/// <summary>The only access control list where lists do not count: the owner may do everything.</summary>
internal static class OwnerAcl
{
    /// <summary>Writing the list that is there anyway succeeds; any other is refused.</summary>
    /// <remarks>s3cmd reads the list of every object that it copies or moves, and writes it to the new one.</remarks>
    public static async Task<S3Error?> CheckWriteAsync(S3Call call)
    {
        S3Error? error = call.Header("x-amz-acl") is { Length: > 0 }
            ? UnsupportedHeaders.CheckAcl(call)
            : CheckDocument(await BufferedBody.ReadAsync(call, needsIntegrity: false), call.BucketOwner.CanonicalId);
        call.Response.ContentLength = error is null ? 0 : null;
        return error;
    }

    private static S3Error? CheckDocument(ReadOnlyMemory<byte> document, string owner)
    {
        if (document.IsEmpty)
        {
            return S3Error.AccessControlListNotSupported;
        }

        XmlElement[] grants =
            [.. XmlInput.Parse(document, "AccessControlPolicy").Child("AccessControlList")?.ChildrenNamed("Grant") ?? []];
        return grants.Length > 0 && grants.All(grant => IsFullControl(grant, owner)) ? null : S3Error.AccessControlListNotSupported;
    }

    private static bool IsFullControl(XmlElement grant, string owner) =>
        grant.ChildText("Permission") == "FULL_CONTROL" && grant.Child("Grantee")?.ChildText("ID") == owner;
}
