using System.Text.RegularExpressions;
using Cairn.Migration.Sources;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Storage;

namespace Cairn.MinioDrives.Catalog;

/// <summary>Finds the buckets among the top folders of the drives, and reads their settings.</summary>
internal sealed partial class BucketList
{
    private readonly Deployment _deployment;

    public BucketList(Deployment deployment)
    {
        _deployment = deployment;
        Dictionary<Drive, HashSet<string>?> tops = deployment.Sets.SelectMany(set => set.Drives).ToDictionary(drive => drive, ListTop);
        int Count(DriveSet set, Func<Drive, HashSet<string>, bool> condition) =>
            set.Drives.Count(drive => tops[drive] is { } names && condition(drive, names));

        if (deployment.Sets.Any(set => set.IsListable && !set.CanList([.. set.Drives.Where(drive => tops[drive] is not null)])))
        {
            Unreadable.Add(new UnreadableItem("the list of buckets", "Too few drives can be listed. Check their permissions."));
        }

        foreach (string name in tops.Values.SelectMany(names => names ?? []).Distinct().Order(StringComparer.Ordinal))
        {
            int Having(DriveSet set) => Count(set, (_, names) => names.Contains(name));
            int Lacking(DriveSet set) => Count(set, (drive, names) => !drive.IsHealing && !names.Contains(name));

            if (deployment.Sets.Any(set => Having(set) >= set.Half))
            {
                Buckets.Add(Read(name));
            }
            else if (deployment.Sets.All(set => Having(set) == 0 || Lacking(set) > set.Size / 2))
            {
                Notes.Add($"The folder {name} is not a bucket, because most drives do not have it.");
            }
            else
            {
                Unreadable.Add(new UnreadableItem(
                    $"bucket {name}", "It is on too few drives, so it is lost or was deleted. Add any missing drives."));
            }
        }
    }

    public List<SourceBucket> Buckets { get; } = [];

    public List<UnreadableItem> Unreadable { get; } = [];

    public List<string> Notes { get; } = [];

    private HashSet<string>? ListTop(Drive drive)
    {
        try
        {
            return [.. from top in drive.Files.List(drive.Root) where top.IsFolder && BucketName().IsMatch(top.Name) select top.Name];
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            Notes.Add($"The drive {drive.Root} cannot be listed. {error.Message}");
            return null;
        }
    }

    private SourceBucket Read(string name)
    {
        Dictionary<string, byte[]> settings = [];
        SourceBucket bucket = new(name, DateTimeOffset.UnixEpoch, settings);
        bool isConverted = false;
        try
        {
            // A bucket that was created with mkdir, or by a release before May 2020, has no such file.
            if (_deployment.FindDocument($"buckets/{name}/.metadata.bin") is { } file)
            {
                bucket = BucketMetadata.Parse(name, file);
                isConverted = bucket.Created != DateTimeOffset.MinValue;
            }
        }
        catch (Exception error) when (Decoding.IsReadFailure(error))
        {
            settings["versioning"] = BucketMetadata.VersioningEnabled.ToArray();
            Unreadable.Add(new UnreadableItem(
                $"settings of bucket {name}", $"{error.Message} The bucket gets no settings except versioning, which keeps all versions."));
            return bucket with { IsPolicyUnknown = true };
        }

        return LegacySettings.Apply(bucket, isConverted, _deployment, Unreadable);
    }

    /// <summary>The names that MinIO serves, which are more than it lets clients create.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._:-]{1,61}[A-Za-z0-9]\z")]
    private static partial Regex BucketName();
}
