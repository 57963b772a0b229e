using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.History;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration.Settings;

/// <summary>Creates the buckets of MinIO's export, and gives them the settings that they lack.</summary>
public sealed class BucketImport(S3Client client, AdminClient admin, ImportReport report)
{
    public async Task RunAsync(ExportedFiles files, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, KeyValuePair<string, byte[]>> exported in files.Buckets)
        {
            string name = exported.Key;
            MigrationHistory history = await report.OpenHistoryAsync(admin, name, cancellationToken);
            if (await CreateAsync(name, history, cancellationToken))
            {
                Dictionary<string, byte[]> settings =
                    exported.ToDictionary(file => GetName(file.Key[(name.Length + 1)..]), file => file.Value);
                await CopyAsync(name, settings, history, cancellationToken);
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

    /// <summary>Returns whether the bucket exists afterward and may receive the exported settings.</summary>
    private async Task<bool> CreateAsync(string name, MigrationHistory history, CancellationToken cancellationToken)
    {
        string item = $"bucket {name}";
        bool exists;
        try
        {
            // Only the versions from another store have UUIDs.
            exists = await client.HasBucketAsync(name, cancellationToken);
            if (exists && history.Record.Created is null && !report.AllowsRunAfterSwitch
                && await client.ListVersionsAsync(name, "", 1, cancellationToken).Take(1)
                    .AnyAsync(version => !VersionPlan.IsUuid(version.Id), cancellationToken))
            {
                report.Refuse(item, "It has objects of its own in Cairn. To add settings anyway, pass --after-switch.");
                return false;
            }
        }
        catch (S3Exception refusal)
        {
            report.Refuse(item, refusal.Message);
            return false;
        }

        return await report.TryAsync(
            item, () => client.CreateBucketAsync(name, cancellationToken), () => Task.FromResult(exists));
    }

    private async Task CopyAsync(
        string name, Dictionary<string, byte[]> settings, MigrationHistory history, CancellationToken cancellationToken)
    {
        var record = new SettingHistory(name, CreateMigration(), history);
        foreach (string removed in report.AllowsRunAfterSwitch ? [] : await record.FindRemovedAsync(cancellationToken))
        {
            settings.Remove(removed);
            report.RefuseUndone($"{removed} of bucket {name}");
        }

        await CreateMigration().CopyAllAsync(FindObstacle, cancellationToken);
        await record.RecordAsync(cancellationToken);
        await history.SaveAsync(cancellationToken);

        SettingMigration CreateMigration() => new(
            new SourceBucket(name, DateTimeOffset.UnixEpoch, settings),
            client,
            admin,
            new MigrationOptions(),
            (outcome, setting, text) => Report(outcome, $"{setting} of bucket {name}", text));
    }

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
