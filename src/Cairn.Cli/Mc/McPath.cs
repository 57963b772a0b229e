using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.S3;

namespace Cairn.Cli.Mc;

/// <summary>An operand of the form ALIAS/BUCKET/KEY. The key is taken literally, and missing parts are empty.</summary>
internal sealed record McPath(S3Client Client, string Alias, string Bucket, string Key)
{
    /// <summary>The operand as the user has written it.</summary>
    public required string Operand { get; init; }

    /// <summary>The last segment of the key, which is empty if the key ends with a slash.</summary>
    public string Name => Key[(Key.LastIndexOf('/') + 1)..];

    public McPath Parent => this with { Key = Key[..^Name.Length] };

    public McPath AsFolder => Name.Length == 0 ? this : this with { Key = Key + "/" };

    public static FileNotFoundException MissingObject() => new("Object does not exist. Check the name with 'mc ls'.");

    public McPath RequireBucket()
    {
        if (!S3Location.IsBucketName(Bucket))
        {
            throw new UsageException($"'{Bucket}' is not a bucket name. Write a path such as {Alias}/photos.");
        }

        return this;
    }

    /// <summary>Returns the objects whose keys start with this key.</summary>
    public BucketTree OpenTree(TransferOptions options, TransferReport report) =>
        new(new S3Location(Client, Bucket, Key), Alias + "/", options, report);

    /// <summary>Reads a bucket setting. A missing bucket and a missing setting have different errors.</summary>
    public async Task<string> ReadSettingAsync(string setting, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Get, RequireBucket().Bucket).With(setting, "");
        using HttpResponseMessage response = await Client.SendRequestAsync(request, cancellationToken);
        return await response.Content.ReadAsStringAsync(cancellationToken);
    }

    public async Task<bool> IsObjectAsync(CancellationToken cancellationToken) =>
        Name.Length > 0 && await Client.DescribeObjectAsync(Bucket, Key, cancellationToken) is not null;

    /// <summary>Whether objects exist below this path, and none has the path itself as its name.</summary>
    public async Task<bool> IsFolderAsync(CancellationToken cancellationToken)
    {
        S3ListQuery query = new() { Prefix = AsFolder.Key, MaxKeys = 1 };
        return !await IsObjectAsync(cancellationToken)
            && (await Client.ListObjectsAsync(Bucket, query, cancellationToken)).Objects.Count > 0;
    }

    /// <summary>Like <see cref="IsFolderAsync"/>, but goes by the final slash if the user may not look.</summary>
    public async Task<bool> SeemsFolderAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Name.Length == 0 || await IsFolderAsync(cancellationToken);
        }
        catch (S3Exception refusal) when (!refusal.IsTransient)
        {
            return false;
        }
    }
}
