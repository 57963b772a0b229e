using Cairn.Migration.Sources;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Storage;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Reads the separate files in which MinIO kept the settings of a bucket until May 2020.</summary>
/// <remarks>
/// MinIO moves these files into .metadata.bin when it starts. If both exist, some releases prefer the old file and
/// others ignore it, so a difference is reported.
/// </remarks>
internal static class LegacySettings
{
    private const string LockFlagFile = "object-lock-enabled.json";

    private static readonly (string File, string Setting)[] Files =
    [
        ("object-lock.xml", "object-lock"), (LockFlagFile, "object-lock"), ("policy.json", "policy"),
        ("lifecycle.xml", "lifecycle"), ("notification.xml", "notification"), ("bucket-encryption.xml", "encryption"),
        ("tagging.xml", "tagging"), ("quota.json", "quota"), ("replication.xml", "replication"),
    ];

    /// <summary>Adds the settings in the old files to a bucket.</summary>
    /// <param name="bucket">The bucket as .metadata.bin describes it.</param>
    /// <param name="isConverted">Whether MinIO has already moved the bucket's settings into .metadata.bin.</param>
    /// <param name="deployment">The drives.</param>
    /// <param name="unreadable">Receives the files that cannot be used.</param>
    public static SourceBucket Apply(
        SourceBucket bucket, bool isConverted, Deployment deployment, List<UnreadableItem> unreadable)
    {
        Dictionary<string, byte[]> settings = new(bucket.Settings);
        bool isPolicyUnknown = false;
        foreach ((string file, string setting) in Files)
        {
            string key = $"buckets/{bucket.Name}/{file}";
            try
            {
                byte[] document = Deployment.ReadDocument(deployment.ReadSystemKey(key)) ?? [];
                if (file == LockFlagFile)
                {
                    bool isEnabled = document.AsSpan().SequenceEqual("""{"x-amz-bucket-object-lock-enabled":true}"""u8);
                    document = isEnabled && !settings.ContainsKey(setting) ? [.. BucketMetadata.LockEnabled] : [];
                }

                if (document.Length == 0 || document.SequenceEqual(settings.GetValueOrDefault(setting, [])))
                {
                    continue;
                }

                if (isConverted)
                {
                    throw new InvalidDataException(
                        "It differs from the setting in .metadata.bin, which was used instead. "
                        + "Move the file off the drives, and set it in Cairn if it is still valid.");
                }

                settings[setting] = document;
            }
            catch (Exception error) when (Decoding.IsReadFailure(error))
            {
                string name = $"{setting} of bucket {bucket.Name} in {deployment.SystemFolder}/{key}";
                unreadable.Add(new UnreadableItem(name, error.Message));
                isPolicyUnknown |= setting == "policy";
            }
        }

        return bucket with { Settings = settings, IsPolicyUnknown = isPolicyUnknown };
    }
}
