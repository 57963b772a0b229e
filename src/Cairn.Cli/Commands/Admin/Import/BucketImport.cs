using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.History;
using Cairn.Migration.Import;

namespace Cairn.Cli.Commands.Admin.Import;

/// <summary>Makes the buckets that are missing, and gives them their settings by the requests that any client of S3 would send.</summary>
internal sealed class BucketImport(S3Client client, AdminClient admin, ImportReport report)
{
    private const string Versioning = "versioning.xml";
    private const string Lock = "object-lock.xml";
    private const string Lifecycle = "lifecycle.xml";

    /// <summary>Files by the setting that they are, in the order in which they need each other.</summary>
    private static readonly (string File, string Setting)[] Settings =
    [
        (Versioning, "versioning"),
        (Lock, "object-lock"),
        ("bucket-encryption.xml", "encryption"),
        ("tagging.xml", "tagging"),
        ("policy.json", "policy"),
        ("cors.xml", "cors"),
        ("notification.xml", "notification"),
        ("replication.xml", "replication"),
    ];

    public async Task RunAsync(ExportedFiles files, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, KeyValuePair<string, byte[]>> exported in files.Buckets)
        {
            string bucket = exported.Key;
            MigrationHistory history = await report.OpenHistoryAsync(admin, bucket, cancellationToken);
            if (!await CreateAsync(bucket, history, cancellationToken))
            {
                continue;
            }

            Dictionary<string, byte[]> documents = exported.Where(file => SettingDocument.HasContent(file.Value))
                .ToDictionary(file => file.Key[(bucket.Length + 1)..], file => file.Value);
            if (documents.ContainsKey(Lock))
            {
                documents.TryAdd(Versioning, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray());
            }

            foreach ((string file, string setting) in Settings)
            {
                if (documents.Remove(file, out byte[]? document))
                {
                    (byte[] kept, IReadOnlyList<string> notes) = setting == "policy" ? MinioPolicy.Rewrite(document) : (document, []);
                    await report.TryAsync(
                        $"{setting} of bucket {bucket}",
                        () => client.PutBucketSettingAsync(bucket, setting, kept, cancellationToken),
                        () => client.HasBucketSettingAsync(bucket, setting, cancellationToken),
                        notes);
                }
            }

            if (documents.Remove("quota.json", out byte[]? quota))
            {
                await report.TryAsync(
                    $"quota of bucket {bucket}",
                    () => admin.SetQuotaAsync(bucket, MinioQuota.Parse(quota), cancellationToken),
                    async () => (await admin.GetQuotaAsync(bucket, cancellationToken)).Size > 0);
            }

            if (documents.Remove(Lifecycle))
            {
                report.Refuse(
                    $"lifecycle of bucket {bucket}",
                    "Set the lifecycle rules after all versions have been copied. "
                    + "Otherwise the rules would act on an incomplete set of versions.");
            }

            foreach (string file in documents.Keys.Order(StringComparer.Ordinal))
            {
                report.Refuse($"{file} of bucket {bucket}", "Cairn does not support this setting.");
            }

            await history.SaveAsync(cancellationToken);
        }

        report.Note("By default, MinIO allows CORS requests from any origin and Cairn allows none. If browser applications use these "
            + "buckets, start the nodes with --cors-allow-origin (or MINIO_API_CORS_ALLOW_ORIGIN), or give each bucket CORS rules.");
    }

    /// <summary>Returns whether the bucket exists afterward and may receive the exported settings.</summary>
    private async Task<bool> CreateAsync(string bucket, MigrationHistory history, CancellationToken cancellationToken)
    {
        string item = $"bucket {bucket}";
        bool exists;
        try
        {
            // Only the versions from another store have UUIDs.
            exists = await client.HasBucketAsync(bucket, cancellationToken);
            if (exists && history.Record.Created is null && !report.AllowsRunAfterSwitch
                && await client.ListVersionsAsync(bucket, "", 1, cancellationToken).FirstOrDefaultAsync(cancellationToken) is { } first
                && !Guid.TryParseExact(first.Id, "D", out _))
            {
                report.Refuse(item, "Cairn has a bucket of this name with objects of its own. To change it anyway, pass --after-switch.");
                return false;
            }
        }
        catch (S3Exception refusal)
        {
            report.Refuse(item, refusal.Message);
            return false;
        }

        return await report.TryAsync(item, () => client.CreateBucketAsync(bucket, cancellationToken), () => Task.FromResult(exists));
    }
}
