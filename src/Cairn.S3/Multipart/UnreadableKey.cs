using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.S3.Requests;

namespace Cairn.S3.Multipart;

/// <summary>Finds the upload that a client can only name as a listing showed it to it.</summary>
/// <remarks>
/// Purpose: a key may have characters that XML cannot hold, and most clients list uploads without encoding-type=url. They
/// must still be able to abort what they find. The id says which upload is meant, so there is no danger of another one.
/// </remarks>
internal static class UnreadableKey
{
    /// <summary>The key of an upload whose readable form is the key of the request; null when there is none.</summary>
    public static async Task<string?> FindAsync(S3Call call, string uploadId)
    {
        int replaced = call.Key.IndexOf(XmlOutput.Replacement, StringComparison.Ordinal);
        if (replaced < 0)
        {
            return null;
        }

        var query = new UploadQuery { Bucket = call.BucketRef, Prefix = call.Key[..replaced] };
        while (true)
        {
            ObjectResult<UploadPage> page = await call.Store.ListUploadsAsync(query, call.Cancellation);
            if (!page.IsOk)
            {
                return null;
            }

            foreach (UploadDescription upload in page.Value.Uploads)
            {
                if (upload.UploadId == uploadId && XmlOutput.ToReadable(upload.Key) == call.Key)
                {
                    return upload.Key;
                }
            }

            if (page.Value.NextKey is not { } next)
            {
                return null;
            }

            query = query with { AfterKey = next, AfterUpload = page.Value.NextUpload };
        }
    }
}
