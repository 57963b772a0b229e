using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>A bucket and its backup in memory, with limits so low that a few objects cross each of them.</summary>
internal sealed class BackupBench
{
    public static readonly byte[] Secret = [.. Enumerable.Range(0, BackupKey.SecretBytes).Select(value => (byte)value)];

    public BackupBench(bool isVersioned)
    {
        Files = new(Kill);
        Bucket = new(Kill) { Exists = true };
        Archive = new(Files, new BackupKey(Secret), Bucket.Name);
        if (isVersioned)
        {
            Bucket.Settings["versioning"] = MemoryBucket.Enabled;
        }
    }

    public KillSwitch Kill { get; } = new();

    public MemoryFiles Files { get; }

    public MemoryBucket Bucket { get; }

    public BucketArchive Archive { get; }

    /// <summary>Of the last command.</summary>
    public BackupProgress Progress { get; private set; } = new(_ => { });

    public Task<BackupRun> RunAsync() => RunAsync(mustList: false);

    public Task<BackupRun> RunAsync(bool mustList) =>
        new BucketBackup(Bucket, Archive, "test", Bucket.Tick(), Progress = new(_ => { }))
        {
            MostChanges = 12,
            BatchKeys = 3,
            CheckpointBytes = 200,
        }.RunAsync(mustList, default);

    public async Task PruneAsync(DateTimeOffset until) =>
        await new BackupPruning(Archive, new(_ => { })).RunAsync(await ReadRunAsync(), until, default);

    public async Task<BackupRun> ReadRunAsync(bool mustList = false) => await Archive.FindNewestRunAsync(default) ?? BackupRun.None;

    public async Task<MemoryBucket> RestoreAsync(RestoreOptions options, MemoryBucket? target = null)
    {
        target ??= new(Kill);
        await new BucketRestore(Archive, target, options, Progress = new(_ => { })).RunAsync(await ReadRunAsync(), default);
        return target;
    }

    public async Task<string[]> ReadAtAsync(DateTimeOffset? time, bool withVersions = true) =>
        (await RestoreAsync(new() { Time = time, WithVersions = withVersions, IsApplied = true })).Describe(withVersions);
}
