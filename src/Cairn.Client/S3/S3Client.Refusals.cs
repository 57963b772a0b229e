using System.Buffers;
using System.Net;
using System.Text;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Refusals that do not mean what they say.</summary>
public sealed partial class S3Client
{
    /// <summary>Looks behind a refusal. It throws if it finds a more precise error.</summary>
    /// <returns>A success if an earlier attempt has done what was asked, and otherwise null.</returns>
    private async Task<HttpResponseMessage?> ExamineAsync(
        S3Request request, S3Exception refusal, CancellationToken cancellationToken)
    {
        if (request.Method == HttpMethod.Head && refusal.Status is HttpStatusCode.BadRequest or HttpStatusCode.Forbidden)
        {
            await CheckCredentialsAsync(request, cancellationToken);
        }

        if (!refusal.MayHaveTakenEffect)
        {
            return null;
        }

        if (request.CompletesUpload && refusal.Code == "NoSuchUpload")
        {
            return await FindCompletedAsync(request, cancellationToken);
        }

        bool isDone = request.Method == HttpMethod.Delete
            ? refusal.Code is "NoSuchKey" or "NoSuchVersion" or "NoSuchUpload"
                || (refusal.Code == "NoSuchBucket" && request is { Key: "", Query: "" })
            : refusal.Code == "BucketAlreadyOwnedByYou";
        return isDone ? new HttpResponseMessage(HttpStatusCode.NoContent) : null;
    }

    /// <summary>A response to HEAD has no error code, so only a GET shows whether the credentials have expired.</summary>
    private async Task CheckCredentialsAsync(S3Request head, CancellationToken cancellationToken)
    {
        S3Request get = head.Key.Length > 0
            ? head.ForRange(0, 0)
            : new S3Request(HttpMethod.Get, head.Bucket).With("location", "");
        try
        {
            using HttpResponseMessage response = await SendWithRetriesAsync(get, cancellationToken);
        }
        catch (S3Exception other) when (!other.RejectsCredentials)
        {
            // The caller gets the refusal of its own request.
        }
    }

    /// <summary>Returns the response that a completion would have had, if the object consists of exactly its parts.</summary>
    private async Task<HttpResponseMessage?> FindCompletedAsync(S3Request completion, CancellationToken cancellationToken)
    {
        string[] partTags =
        [
            .. XElement.Parse(Encoding.UTF8.GetString(completion.Body.Span)).Descendants()
                .Where(element => element.Name.LocalName == "ETag").Select(element => element.Value.Trim('"')),
        ];
        string hex = string.Concat(partTags);
        byte[] digests = new byte[hex.Length / 2];
        if (Convert.FromHexString(hex, digests, out _, out _) != OperationStatus.Done)
        {
            return null;
        }

        string expected = $"{ComputeETag(digests)}-{Number(partTags.Length)}";
        S3Request head = new(HttpMethod.Head, completion.Bucket, completion.Key) { MayBeMissing = true };
        HttpResponseMessage response = await SendWithRetriesAsync(head, cancellationToken);
        if (!response.IsSuccessStatusCode || response.FindHeader("etag")?.Trim('"') != expected)
        {
            response.Dispose();
            return null;
        }

        XElement result = new(Xmlns + "CompleteMultipartUploadResult", new XElement(Xmlns + "ETag", $"\"{expected}\""));
        response.Content = new StringContent(result.ToString());
        return response;
    }
}
