using System.Net;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Servers;

/// <summary>Reads any S3 server. From MinIO, it also reads identities and quotas through the admin API.</summary>
/// <remarks>Invariant: it sends only GET and HEAD requests.</remarks>
public sealed class S3Source(S3ClientOptions server, MigrationOptions options) : IMigrationSource, IDisposable
{
    private const string HiddenKeys =
        "MinIO does not list a key a/b while the key a has any version, even if a was deleted.";

    private readonly ServerReader _reader = new(server with { MaxConnections = 2 * options.Concurrency }, options.RetryDelay);
    private readonly Dictionary<string, ServerBucket> _buckets = [];

    private bool IsAws => AwsHosts.IsAws(server.Endpoint);

    public void Dispose() => _reader.Dispose();

    public IAsyncEnumerable<SourceKey> ListKeysAsync(string bucket, CancellationToken cancellationToken) =>
        ListKeysAsync(bucket, "", cancellationToken);

    public IAsyncEnumerable<SourceKey> ListKeysAsync(string bucket, string prefix, CancellationToken cancellationToken) =>
        _buckets[bucket].ListKeysAsync(prefix, cancellationToken);

    public async Task<byte[]?> FindContentAsync(string bucket, string key, CancellationToken cancellationToken)
    {
        try
        {
            return await _reader.ReadBytesAsync(new S3Request(HttpMethod.Get, bucket, key), cancellationToken);
        }
        catch (InvalidDataException refusal) when (ServerReader.StatusOf(refusal) == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    public async Task<SourceKey> RefreshAsync(string bucket, SourceKey listed, CancellationToken cancellationToken)
    {
        SourceKey key = await _buckets[bucket].ListKeyAsync(listed.Key, cancellationToken);
        if (key.Versions.Count > 0 || !await MayExistAsync(bucket, listed.Key, cancellationToken))
        {
            return key;
        }

        // Either a client has just created the object, or the listing hides it.
        key = await _buckets[bucket].ListKeyAsync(listed.Key, cancellationToken);
        return key.Versions.Count > 0 ? key : key with
        {
            Problems = [$"The source does not list this object, but may still have it. {HiddenKeys}"],
        };
    }

    public async Task<SourceCatalog> ReadCatalogAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<S3Bucket> listed = await _reader.ListBucketsAsync(cancellationToken);
        bool isMinio =
            !IsAws && IsMinio(await _reader.ReadHeadersAsync(new S3Request(HttpMethod.Get), cancellationToken));
        List<UnreadableItem> unreadable = [];
        ExportedFiles? export = null;
        try
        {
            // A proxy may hide the name of the product, so other servers get this request too.
            export = IsAws || (isMinio && !options.CopiesIdentities) ? null
                : await _reader.ReadAsync(CreateAdminRequest("export-iam"), ParseExportAsync, cancellationToken);
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException)
        {
            if (isMinio)
            {
                unreadable.Add(new("users and policies", $"{failure.Message} Use MinIO's root credentials, or pass --no-identities."));
            }
        }

        isMinio |= export is not null;
        List<SourceBucket> buckets = [];
        foreach (S3Bucket bucket in listed.Where(bucket => options.Includes(bucket.Name)))
        {
            buckets.Add(await ReadBucketAsync(bucket, isMinio, unreadable, cancellationToken));
        }

        return new SourceCatalog(buckets)
        {
            Identities = export?.Identities ?? new Dictionary<string, byte[]>(),
            RootUser = export is not null && IsRoot(export) ? server.AccessKey : null,
            Unreadable = unreadable,
            Notes = isMinio
                ? [$"{HiddenKeys} To copy such keys, migrate from MinIO's drives."]
                : ["Users, access keys, quotas and ACLs are not copied from this server. Create them in Cairn."],
        };
    }

    internal static bool IsMinio(Dictionary<string, string> responseHeaders) =>
        responseHeaders.GetValueOrDefault("server", "").StartsWith("MinIO", StringComparison.OrdinalIgnoreCase);

    private static S3Request CreateAdminRequest(string operation) => new(HttpMethod.Get, key: $"minio/admin/v3/{operation}");

    private static async Task<ExportedFiles> ParseExportAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        // On another server, this path names an object in the bucket "minio". Its author must not be able to create users in Cairn.
        if (response.Headers.NonValidated.Contains("etag") || response.Content.Headers.LastModified is not null)
        {
            throw new FormatException("Expected an export of identities, but received an object.");
        }

        using var archive = new MemoryStream(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        try
        {
            return ExportedFiles.Read(archive, "The export");
        }
        catch (IOException damage)
        {
            throw new FormatException(damage.Message, damage);
        }
    }

    private async Task<bool> MayExistAsync(string bucket, string key, CancellationToken cancellationToken)
    {
        try
        {
            await _reader.ReadHeadersAsync(new S3Request(HttpMethod.Head, bucket, key), cancellationToken);
            return true;
        }
        catch (InvalidDataException refusal)
        {
            return ServerReader.StatusOf(refusal) != HttpStatusCode.NotFound
                || await _buckets[bucket].MayHideVersionsAsync(key, cancellationToken);
        }
    }

    // The export lists every permanent access key except root's.
    private bool IsRoot(ExportedFiles export) => server.SessionToken is null
        && !export.ReadIdentities("users.json").Concat(export.ReadIdentities("svcaccts.json")).Any(key => key.Name == server.AccessKey);

    private async Task<SourceBucket> ReadBucketAsync(
        S3Bucket bucket, bool isMinio, List<UnreadableItem> unreadable, CancellationToken cancellationToken)
    {
        (string name, DateTimeOffset created) = bucket;
        Dictionary<string, byte[]> settings = [];
        List<string> unknown = [];
        foreach (BucketSettingKind kind in BucketSettingTable.All)
        {
            // Only MinIO has quotas, and it responds with fixed documents for the settings that it lacks.
            string setting = kind.Name;
            if (isMinio ? kind.Phase == SettingPhase.Unsupported : setting == BucketSettingTable.Quota)
            {
                continue;
            }

            S3Request request = setting == BucketSettingTable.Quota
                ? CreateAdminRequest("get-bucket-quota").With("bucket", name)
                : new S3Request(HttpMethod.Get, name).With(setting, "");
            try
            {
                // A server that does not know a subresource may list the bucket instead.
                byte[] document = await _reader.ReadBytesAsync(request, cancellationToken);
                if (document.AsSpan().IndexOf("<ListBucketResult"u8) < 0 && SettingDocument.HasContent(document))
                {
                    settings[setting] = document;
                }
            }
            catch (Exception failure) when (kind.IsOptional && failure.InnerException is S3Exception response)
            {
                if (response.Status == HttpStatusCode.Forbidden || response.IsTransient)
                {
                    unknown.Add(setting);
                }
            }
            catch (InvalidDataException refusal)
            {
                if (ServerReader.StatusOf(refusal) != HttpStatusCode.NotFound && !ServerReader.IsUnsupported(refusal))
                {
                    unreadable.Add(new($"{setting} of bucket {name}", refusal.Message));
                    unknown.Add(setting);
                }
            }
        }

        bool mayHaveVersions = settings.Keys.Concat(unknown).Contains(BucketSettingTable.Versioning);
        _buckets[name] =
            new ServerBucket(_reader, name, mayHaveVersions) { MayHideTags = !isMinio, HidesNestedKeys = isMinio };

        // AWS changes a bucket's creation date when its settings change. Its bucket names are unique anyway.
        return new SourceBucket(name, IsAws ? DateTimeOffset.UnixEpoch : created, settings)
        {
            HasMinioPolicy = isMinio,
            HidesNestedKeys = isMinio,
            IsPolicyUnknown = unknown.Contains(BucketSettingTable.Policy),
            UnknownSettings = unknown,
        };
    }
}
