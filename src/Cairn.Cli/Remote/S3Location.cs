using System.Runtime.CompilerServices;
using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>A bucket on an S3 server, or a prefix in it: either side of a mirror, or the place of a backup.</summary>
/// <param name="Client">The client for the server.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Prefix">Empty, or a prefix that ends in a slash. The rest of a key is called the name of the object.</param>
internal sealed record S3Location(S3Client Client, string Bucket, string Prefix)
{
    /// <summary>The number of keys to ask for in each page of a listing, or null for the server's default.</summary>
    public int? PageSize { get; init; }

    /// <summary>Reads BUCKET or BUCKET/FOLDER.</summary>
    public static S3Location Parse(S3Client client, string path) => path.Trim('/').Split('/', 2) switch
    {
        [var bucket, var folder] => new(client, bucket, folder + "/"),
        var parts => new(client, parts[0], ""),
    };

    /// <summary>Whether a name is safe as the bucket in a URL. The server applies its own, stricter rules.</summary>
    public static bool IsBucketName(string name) =>
        name is [not '.', ..] && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_');

    public override string ToString() => $"{Bucket}/{Prefix}";

    /// <summary>Lists all objects in key order. Each entry has the name of the object in place of its key.</summary>
    public async IAsyncEnumerable<S3ListedObject> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? next = null;
        do
        {
            S3ListQuery query = new() { Prefix = Prefix, ContinuationToken = next, MaxKeys = PageSize };
            (IReadOnlyList<S3ListedObject> objects, _, next) = await Client.ListObjectsAsync(Bucket, query, cancellationToken);
            foreach (S3ListedObject listed in objects)
            {
                yield return listed with { Key = listed.Key[Prefix.Length..] };
            }
        }
        while (!string.IsNullOrEmpty(next));
    }

    /// <summary>Whether another endpoint is the same store, judged by its first object, and by the ID and date of the bucket.</summary>
    public async Task<bool> IsAlsoAtAsync(S3Client other, CancellationToken cancellationToken)
    {
        bool hasSameObject = false;
        try
        {
            hasSameObject = await ListAsync(cancellationToken).FirstOrDefaultAsync(cancellationToken) is { } first
                && first == await (this with { Client = other }).ListAsync(cancellationToken).FirstOrDefaultAsync(cancellationToken);

            // A migrated object keeps its date, but its bucket does not. An access key may be unable to see the bucket's date.
            if (hasSameObject
                && await Client.FindBucketIdAsync(Bucket, cancellationToken) is { } id
                && await other.FindBucketIdAsync(Bucket, cancellationToken) is { } otherId
                && id != otherId)
            {
                return false;
            }

            return hasSameObject && (await FindCreationAsync(Client), await FindCreationAsync(other)) switch
            {
                ({ } here, { } there) => here == there,
                _ => true,
            };
        }
        catch (S3Exception denied) when (denied.Code == "AccessDenied")
        {
            return hasSameObject;
        }

        async Task<DateTimeOffset?> FindCreationAsync(S3Client client) =>
            (await client.ListBucketsAsync(cancellationToken)).FirstOrDefault(listed => listed.Name == Bucket)?.CreatedAt;
    }
}
