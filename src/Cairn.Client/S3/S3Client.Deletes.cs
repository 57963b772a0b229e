using System.Collections.Concurrent;
using System.Text;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Deleting many objects.</summary>
public sealed partial class S3Client
{
    /// <summary>Keys one DeleteObjects request may name.</summary>
    public const int MaxKeysPerDelete = 1_000;

    /// <summary>With 50 ms for a request, this deletes a full batch in three seconds.</summary>
    private const int MaxSingleDeletes = 16;

    /// <summary>Deletes up to <see cref="MaxKeysPerDelete"/> objects, in one request if the server supports that.</summary>
    /// <returns>The keys that could not be deleted, with the server's codes; empty when all are gone.</returns>
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> DeleteObjectsAsync(
        string bucket, IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
    {
        try
        {
            return await DeleteWithRetriesAsync(bucket, keys, cancellationToken);
        }
        catch (S3Exception refusal) when (refusal.Code == "NotImplemented")
        {
            // Google Cloud Storage responds in this way.
            return await DeleteSinglyAsync(bucket, keys, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<KeyValuePair<string, string>>> DeleteSinglyAsync(
        string bucket, IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
    {
        ConcurrentQueue<KeyValuePair<string, string>> refused = [];
        ParallelOptions limits = new() { MaxDegreeOfParallelism = MaxSingleDeletes, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(keys, limits, async (key, token) =>
        {
            try
            {
                await DeleteObjectAsync(bucket, key, token);
            }
            catch (S3Exception refusal) when (!refusal.RejectsCredentials)
            {
                if (refusal.Code != "NoSuchKey")
                {
                    refused.Enqueue(new(key, refusal.Code));
                }
            }
        });
        return [.. refused];
    }

    private async Task<IReadOnlyList<KeyValuePair<string, string>>> DeleteWithRetriesAsync(
        string bucket, IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
    {
        // A server throttles or fails single keys inside a response with status 200.
        List<KeyValuePair<string, string>> refused = [];
        RetryState retries = new(options, canRepeat: true);
        while (true)
        {
            ILookup<bool, KeyValuePair<string, string>> errors = (await DeleteBatchAsync(bucket, keys, cancellationToken))
                .ToLookup(error => S3Exception.IsTransientCode(error.Value) && keys.Contains(error.Key));
            refused.AddRange(errors[false]);
            keys = [.. errors[true].Select(error => error.Key)];
            if (keys.Count == 0 || !await retries.TryBackOffAsync(TimeSpan.Zero, cancellationToken))
            {
                return [.. refused, .. errors[true]];
            }
        }
    }

    private async Task<IReadOnlyList<KeyValuePair<string, string>>> DeleteBatchAsync(
        string bucket, IReadOnlyCollection<string> keys, CancellationToken cancellationToken)
    {
        var body = new XElement(
            Xmlns + "Delete",
            new XElement(Xmlns + "Quiet", "true"),
            keys.Select(key => new XElement(Xmlns + "Object", new XElement(Xmlns + "Key", key))));
        S3Request request = WithMd5(new S3Request(HttpMethod.Post, bucket)
        {
            Body = Encoding.UTF8.GetBytes(body.ToString(SaveOptions.DisableFormatting)),
            ContentType = "application/xml",
        }).With("delete", "");
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        XElement root = await S3Xml.ReadAsync(response, cancellationToken);
        return
        [
            .. root.Elements(root.Name.Namespace + "Error").Select(error =>
                KeyValuePair.Create(S3Xml.Text(error, "Key"), S3Xml.Text(error, "Code"))),
        ];
    }
}
