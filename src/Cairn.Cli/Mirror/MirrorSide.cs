using System.Runtime.CompilerServices;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>The source or the target of a mirror.</summary>
/// <param name="Client">Reaches its server.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Prefix">Empty, or a folder with its slash. The rest of a key is its name, which is the same on both sides.</param>
internal sealed record MirrorSide(S3Client Client, string Bucket, string Prefix)
{
    /// <summary>For one request. A server that hangs must not stop a mirror for ever.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <summary>Reads BUCKET or BUCKET/FOLDER.</summary>
    public static MirrorSide Parse(S3Client client, string path) => path.Trim('/').Split('/', 2) switch
    {
        [var bucket, var folder] => new(client, bucket, folder + "/"),
        var parts => new(client, parts[0], ""),
    };

    public override string ToString() => $"{Bucket}/{Prefix}";

    /// <summary>All objects in the order of their keys, each with its name in place of its key.</summary>
    public async IAsyncEnumerable<S3ListedObject> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? next = null;
        do
        {
            S3ListQuery query = new() { Prefix = Prefix, ContinuationToken = next };
            (IReadOnlyList<S3ListedObject> objects, _, next) =
                await Client.ListObjectsAsync(Bucket, query, cancellationToken).WaitAsync(Patience, cancellationToken);
            foreach (S3ListedObject listed in objects)
            {
                yield return listed with { Key = listed.Key[Prefix.Length..] };
            }
        }
        while (!string.IsNullOrEmpty(next));
    }

    /// <summary>Whether the other server is this store under another name: it lists our first object with the very same date.</summary>
    public async Task<bool> IsAlsoAtAsync(S3Client other, CancellationToken cancellationToken)
    {
        try
        {
            return await ListAsync(cancellationToken).FirstOrDefaultAsync(cancellationToken) is { } first
                && first == await (this with { Client = other }).ListAsync(cancellationToken).FirstOrDefaultAsync(cancellationToken);
        }
        catch (S3Exception denied) when (denied.Code == "AccessDenied")
        {
            return false;
        }
    }
}
