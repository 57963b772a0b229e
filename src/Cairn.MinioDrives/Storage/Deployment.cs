using Cairn.Migration.Sources;
using Cairn.MinioDrives.Formats;
using Cairn.Primitives.Codecs;

namespace Cairn.MinioDrives.Storage;

/// <summary>All pools and erasure sets of one MinIO, as one namespace.</summary>
/// <remarks>Every set is searched for every key, so neither MinIO's placement hash nor the order of the drives matters.</remarks>
internal sealed class Deployment
{
    /// <summary>The names of one folder that a listing keeps in memory, for all sets together. They take about 60 MiB.</summary>
    private const int MaxNamesPerFolder = 400_000;

    /// <summary>Far more than any setting or policy that MinIO accepts.</summary>
    private const int MaxDocumentBytes = 32 << 20;

    private readonly Drive _first;

    public Deployment(IReadOnlyList<string> paths, DriveFiles? files = null)
    {
        List<Drive> drives = ReadDrives(paths, files ?? DriveFiles.Local);
        _first = drives[0];
        Drive[][] pools = [.. drives.GroupBy(drive => string.Concat(drive.Sets.SelectMany(set => set)), (_, pool) => pool.ToArray())];
        Array.ForEach(pools, AddPool);
        CheckPoolCount(pools.Length, paths.Count);
        if (SystemFolder == Drive.RustFsFolder && _first.Files.IsVisible(Path.Join(_first.Root, Drive.MinioFolder)))
        {
            Warnings.Add($"RustFS took these drives over from MinIO. The older settings and users in {Drive.MinioFolder} are ignored.");
        }
    }

    public Guid Id => _first.DeploymentId;

    public string SystemFolder => _first.SystemFolder;

    public List<DriveSet> Sets { get; } = [];

    /// <summary>Conditions that by themselves lose nothing.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The sets and pools whose keys cannot even be listed.</summary>
    public List<UnreadableItem> Gaps { get; } = [];

    /// <summary>Lists each key below a prefix once, in S3's order.</summary>
    public IEnumerable<StoredKey> List(string bucket, string prefix, int maxNames = MaxNamesPerFolder)
    {
        StoredKey gap = new(prefix) { Problems = { "Keys may be missing, because an erasure set or a pool is missing." } };
        List<IEnumerator<StoredKey>> listings =
        [
            .. Sets.Select(set => set.List(bucket, prefix, maxNames / Sets.Count).Where(key => !key.IsEmpty))
                .Append(Gaps.Count > 0 ? [gap] : [])
                .Select(keys => keys.GetEnumerator())
                .Where(listing => listing.MoveNext()),
        ];
        while (listings.Count > 0)
        {
            string next = listings.Select(listing => listing.Current.Key).Min(Comparer<string>.Create(Utf8Order.Compare))!;
            List<StoredKey> copies = [];
            while (listings.Find(listing => listing.Current.Key == next) is { } listing)
            {
                copies.Add(listing.Current);
                if (!listing.MoveNext())
                {
                    listings.Remove(listing);
                }
            }

            if (StoredKey.Merge(next, copies) is { IsEmpty: false } merged)
            {
                yield return merged;
            }
        }

        // An unmounted drive looks like an empty one, so the listing is only valid if the drives are still there.
        if (Sets.SelectMany(set => set.Drives)
            .FirstOrDefault(drive => !drive.Files.IsVisible(Path.Join(drive.Root, drive.SystemFolder))) is { } gone)
        {
            throw new IOException($"The drive {gone.Root} disappeared during the migration. Mount it and try again.");
        }
    }

    /// <summary>Reads an object from the system folder. Returns null only if it is certain that there is none.</summary>
    public byte[]? FindDocument(string key) =>
        ReadDocument(ReadSystemKey(key))
            ?? (Gaps.Count == 0 ? null : throw new InvalidDataException("The file may be on the missing drives."));

    public StoredKey ReadSystemKey(string key) =>
        StoredKey.Merge(key, Sets.ConvertAll(set => set.Read(SystemFolder, key)));

    public static byte[]? ReadDocument(StoredKey key)
    {
        if (key.Problems is [var problem, ..])
        {
            throw new InvalidDataException(problem);
        }

        if (key.Versions is not [{ Entry.IsDeleteMarker: false } version, ..])
        {
            return null;
        }

        long size = version.Entry.Parts.Sum(part => part.StoredSize);
        byte[] content = size <= MaxDocumentBytes ? new byte[size] : throw new InvalidDataException("The file is too large for a setting.");
        using BlockStream stream = new(version.Entry.Parts.SelectMany(version.ReadPart));
        stream.ReadExactly(content);
        return content;
    }

    private List<Drive> ReadDrives(IReadOnlyList<string> paths, DriveFiles files)
    {
        List<Drive> drives = [];
        foreach (string path in paths)
        {
            try
            {
                drives.Add(Drive.Read(path, files));
            }
            catch (Exception error) when (Decoding.IsReadFailure(error))
            {
                Warnings.Add($"The drive {path} cannot be used. {error.Message}");
            }
        }

        if (drives.Count == 0)
        {
            throw new InvalidDataException(
                $"No drive of MinIO was found. {Warnings.FirstOrDefault()} Pass the same folders that MinIO was started with.");
        }

        if (drives.Find(drive => drive.DeploymentId != drives[0].DeploymentId) is { } foreign)
        {
            throw new InvalidDataException(
                $"{drives[0].Root} and {foreign.Root} belong to different MinIO deployments. Pass only the drives of one deployment.");
        }

        return drives.GroupBy(drive => drive.Id, drive => drive.Root).FirstOrDefault(same => same.Count() > 1) is { } twins
            ? throw new InvalidDataException($"{string.Join(" and ", twins)} are the same drive, or copies of it. Pass only one of them.")
            : drives;
    }

    private void AddPool(Drive[] pool)
    {
        if (pool[0].Sets.Length == 0)
        {
            Sets.Add(new PlainFileSet(pool[0]));
        }

        foreach ((int index, Guid[] members) in pool[0].Sets.Index())
        {
            ErasureSet set = new(Array.FindAll(pool, drive => members.Contains(drive.Id)), members.Length);
            Sets.Add(set);
            int present = set.Drives.Count;
            string name = $"erasure set {index + 1} of the pool with {pool[0].Root}";
            if (!set.IsListable)
            {
                Gaps.Add(new UnreadableItem(
                    name, $"It has only {present} of its {set.Size} drives, so its objects cannot be read. Add the missing drives."));
            }
            else if (present < set.Size)
            {
                Warnings.Add($"In {name}, {present} of {set.Size} drives are present. Parity replaces the others if it can.");
            }
        }

        foreach (Drive drive in pool.Where(drive => drive.IsHealing))
        {
            Warnings.Add($"MinIO may not have healed all of the drive {drive.Root}. Parity replaces what it lacks if it can.");
        }
    }

    /// <summary>A drive's format.json describes only its own pool. The list of all pools is in pool.bin.</summary>
    private void CheckPoolCount(int foundPools, int pathCount)
    {
        const int HeaderSize = 4;
        bool isPoolMissing = pathCount > Sets.Sum(set => set.Size);
        try
        {
            if (FindDocument("pool.bin") is { } file)
            {
                // A pool whose decommission is complete holds nothing.
                (int all, int retired) = Decoding.Run("The file pool.bin", () =>
                {
                    List<PackedValue> pools = new PackedValue(file.AsMemory(HeaderSize)).ToMap()["pls"].ToList();
                    return (pools.Count, pools.Count(pool => pool.ToMap()["dec"].ToMap().GetValueOrDefault("cmp").IsTrue));
                });
                isPoolMissing |= foundPools < all - retired;
            }
        }
        catch (InvalidDataException error)
        {
            Warnings.Add($"The list of pools cannot be read, so check that you passed the drives of every pool. {error.Message}");
        }

        if (isPoolMissing)
        {
            Gaps.Add(new UnreadableItem("a pool", "All of its drives are missing. Pass exactly the drives that MinIO was started with."));
        }
    }
}
