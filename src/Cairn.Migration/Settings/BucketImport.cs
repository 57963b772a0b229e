using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Settings;

/// <summary>Creates the buckets of MinIO's export, and gives them the settings that they lack.</summary>
public sealed class BucketImport(S3Client client, AdminClient admin, ImportReport report)
{
    public async Task RunAsync(ExportedFiles files, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, KeyValuePair<string, byte[]>> exported in files.Buckets)
        {
            string name = exported.Key;
            if (await report.TryAsync($"bucket {name}", () => client.CreateBucketAsync(name, cancellationToken)))
            {
                Dictionary<string, byte[]> settings =
                    exported.ToDictionary(file => GetName(file.Key[(name.Length + 1)..]), file => file.Value);
                SettingMigration migration = new(
                    new SourceBucket(name, DateTimeOffset.UnixEpoch, settings),
                    client,
                    admin,
                    new MigrationOptions(),
                    (outcome, setting, text) => Report(outcome, $"{setting} of bucket {name}", text));
                await migration.CopyAllAsync(FindObstacle, cancellationToken);
            }
        }

        report.Note(
            "By default, MinIO allows CORS requests from any origin and Cairn allows none. If browser applications use "
            + "these buckets, start the nodes with --cors-allow-origin (or MINIO_API_CORS_ALLOW_ORIGIN), or give each "
            + "bucket CORS rules.");
    }

    private static string GetName(string file) => file == "bucket-encryption.xml"
        ? BucketSettingTable.Encryption
        : BucketSettingTable.Find(Path.GetFileNameWithoutExtension(file))?.Name ?? file;

    private static string? FindObstacle(string setting) => setting == BucketSettingTable.Lifecycle
        ? "Set the lifecycle rules after all versions have been copied. "
            + "Otherwise the rules would act on an incomplete set of versions."
        : null;

    private void Report(SettingOutcome outcome, string item, string text)
    {
        switch (outcome)
        {
            case SettingOutcome.Copied:
                report.Add(ImportOutcome.Imported, item, "");
                break;
            case SettingOutcome.Equal or SettingOutcome.Different:
                report.Add(ImportOutcome.Present, item, "");
                break;
            case SettingOutcome.NotCopied:
                report.Refuse(item, text);
                break;
            case SettingOutcome.Note:
                report.Add(ImportOutcome.Note, item, text);
                break;
        }
    }
}
