using Cairn.MinioDrives.Formats;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Files;

namespace Cairn.MinioDrives.Storage;

/// <summary>Drives that hold the same keys. This class lists the keys, and its subclasses read them.</summary>
/// <remarks>
/// Invariants: a listing reports a problem unless enough drives contribute to it. See <see cref="CanList"/>.
/// </remarks>
/// <param name="drives">The drives that are present.</param>
/// <param name="size">The number of drives including the missing ones.</param>
internal abstract class DriveSet(IReadOnlyList<Drive> drives, int size)
{
    /// <summary>A key takes two steps, so one request to another node fetches the metadata of 64 keys.</summary>
    private const int StepsPerPrefetch = 128;

    private static readonly Comparer<Step> StepOrder = Comparer<Step>.Create(
        (left, right) => Utf8Order.Compare(left.Name, right.Name) is not 0 and int order ? order : left.Kind - right.Kind);

    protected enum StepKind
    {
        Key,
        Shards,
        ForeignFile,
        Folder,
    }

    public IReadOnlyList<Drive> Drives => drives;

    public int Size => size;

    /// <summary>Half of the drives, rounded up.</summary>
    public int Half => (size + 1) / 2;

    /// <summary>Whether enough drives are present to know which keys exist.</summary>
    public bool IsListable => CanList(drives);

    /// <summary>Whether each key that MinIO could serve is on at least one of these drives.</summary>
    /// <remarks>
    /// MinIO reads a key only from at least half of a set, so any majority is enough. It acknowledges a write only when
    /// a majority has it, so half of the set is enough too, unless one of those drives has been replaced since.
    /// </remarks>
    public bool CanList(IReadOnlyCollection<Drive> readable) =>
        readable.Count > size / 2 || readable.Count(drive => !drive.IsHealing) >= Half;

    /// <summary>Reads the metadata of a key. The versions are in no particular order.</summary>
    public abstract StoredKey Read(string bucket, string key);

    /// <summary>Lists the keys in S3's order. A key can repeat, and can be empty.</summary>
    /// <param name="bucket">A top folder.</param>
    /// <param name="prefix">Empty, or a folder with a slash at its end.</param>
    /// <param name="pageSize">The most names of one folder to keep in memory. A larger folder is scanned several times.</param>
    public IEnumerable<StoredKey> List(string bucket, string prefix, int pageSize)
    {
        SortedSet<Step> page = new(StepOrder);
        do
        {
            Step? after = page.Count > 0 ? page.Max : null;
            if (ReadPage(Path.Join(bucket, prefix), after, page, pageSize) is { } problem)
            {
                // The prefix sorts before the keys that earlier pages returned, so it cannot follow them.
                yield return after is null ? new StoredKey(prefix) { Problems = { problem } } : throw new IOException(problem);
            }

            foreach (Step[] steps in page.Chunk(StepsPerPrefetch))
            {
                drives[0].Files.Prefetch(
                    from drive in drives
                    from step in steps
                    where step.Kind is StepKind.Key or StepKind.Folder
                    select Path.Join(drive.Root, bucket, prefix + step.Name));
                foreach (StoredKey key in steps.SelectMany(step => Visit(bucket, prefix + step.Name, step.Kind, pageSize)))
                {
                    yield return key;
                }
            }
        }
        while (page.Count == pageSize);
    }

    /// <summary>Decides what a listing does with a name in a folder.</summary>
    protected abstract Step[] Plan(FolderEntry entry);

    private IEnumerable<StoredKey> Visit(string bucket, string key, StepKind kind, int pageSize) => kind switch
    {
        StepKind.Key => [Read(bucket, key)],
        StepKind.Folder => List(bucket, key, pageSize),
        StepKind.ForeignFile when Housekeeping.IsInPath(key) => [],
        StepKind.Shards when drives.Any(drive => HasMetadata(drive.Files, Path.Join(drive.Root, bucket, key))) => [],
        StepKind.Shards when drives.Count(drive => drive.Files.IsVisible(Path.Join(drive.Root, bucket, key))) >= Half =>
            [new StoredKey(key) { Problems = { "The xl.meta of these shards is missing. Restore it, or move them off the drives." } }],
        StepKind.Shards => [new StoredKey(key) { Notes = { "The folder holds shards without an xl.meta, so they belong to no object." } }],
        _ => [new StoredKey(key) { Problems = { "This file or link is not an object of MinIO. Move it off the drives." } }],
    };

    private static bool HasMetadata(DriveFiles files, string dataFolder) =>
        files.IsVisible(Path.Join(dataFolder, "..", XlMeta.FileName)) || files.IsVisible(Path.Join(dataFolder, XlMeta.LegacyFileName));

    /// <summary>Fills the page with the next steps of a folder. Returns a reason if failures may hide some of them.</summary>
    private string? ReadPage(string folder, Step? after, SortedSet<Step> page, int pageSize)
    {
        page.Clear();
        List<Drive> listed = [];
        string? failure = null;
        foreach (Drive drive in drives)
        {
            try
            {
                foreach (Step step in ListSteps(drive.Files, Path.Join(drive.Root, folder)))
                {
                    if ((after is null || StepOrder.Compare(step, after.Value) > 0) && page.Add(step) && page.Count > pageSize)
                    {
                        page.Remove(page.Max);
                    }
                }

                listed.Add(drive);
            }
            catch (Exception error) when (Decoding.IsReadFailure(error))
            {
                failure = $"The folder cannot be listed on enough drives. {error.Message}";
            }
        }

        return CanList(listed) ? null : failure;
    }

    // A name that is not valid UTF-8 is listed with replacement characters, and cannot be opened under that name.
    private IEnumerable<Step> ListSteps(DriveFiles files, string folder) => !files.IsFolder(folder) ? [] : files.List(folder).SelectMany(
        entry => (entry.IsLink && entry.IsFolder) || (entry.Name.Contains('\uFFFD') && !files.IsVisible(Path.Join(folder, entry.Name)))
            ? [new Step(entry.Name, StepKind.ForeignFile)]
            : Plan(entry));

    /// <summary>One step of a listing. The name of a folder ends in a slash, which sorts it where its keys belong.</summary>
    protected readonly record struct Step(string Name, StepKind Kind);
}
