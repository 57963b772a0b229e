using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>Damages each file of a small backup in turn, and then verifies, restores and continues the backup.</summary>
/// <remarks>
/// Checked: the damage costs only objects whose content is in that file; the restore lacks exactly what the verification named, also
/// after pruning; and the next run repairs everything that the store still has. Not checked: the output of the commands.
/// </remarks>
internal sealed partial class DamageSweep(SmallStore store, BucketArchive archive, WatchedFiles files)
{
    private const string Bucket = "photos";

    private readonly Dictionary<string, byte[]> _intact = [];
    private string[] _state = [];
    private int _trial;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private bool IsWholeStore => archive.Bucket == BucketArchive.WholeStore;

    /// <summary>A full sweep removes and truncates each file, and flips a byte of each block. Otherwise, a file in use gets one.</summary>
    public static async Task RunAsync(bool isWholeStore, bool isOnS3, bool isFull)
    {
        string root = Directory.CreateTempSubdirectory("cairn-damage-").FullName;
        try
        {
            await using SmallStore store = await SmallStore.StartInMemoryAsync();
            await using SmallStore? far = isOnS3 ? await SmallStore.StartInMemoryAsync() : null;
            IBackupFiles target = new FolderFiles($"{root}/backup");
            if (far is not null)
            {
                await far.Client.CreateBucketAsync("backups", Token);
                target = new S3Files(far.Client, new Uri(far.Address, "backups/main"), warning => Assert.Fail(warning));
            }

            WatchedFiles files = new(target);
            BucketArchive archive = new(files, new BackupKey(new byte[32]), isWholeStore ? BucketArchive.WholeStore : Bucket);
            await new DamageSweep(store, archive, files).SweepAsync(isFull);
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    /// <summary>The first word of a line is the key, as the catalog of a whole store names it.</summary>
    private static async Task<string[]> DescribeAsync(SmallStore source, string bucket) =>
    [
        .. await source.Client.ListVersionsAsync(bucket, "", 1000, Token).Select(async (S3ListedVersion version, CancellationToken token) =>
        {
            using S3Object read = await source.Client.GetVersionAsync(bucket, version, withContent: true, token);
            using MemoryStream content = new();
            await read.Content.CopyToAsync(content, token);
            string prefix = CatalogKeys.ObjectsOf(bucket.StartsWith("restored", StringComparison.Ordinal) ? Bucket : bucket);
            return $"{prefix}{version.Key} {Convert.ToHexString(content.ToArray())}";
        }).ToArrayAsync(Token),
    ];

    /// <summary>Describes the objects, and the buckets, settings and identities on which they all depend.</summary>
    private static async Task<string[]> DescribeAllAsync(SmallStore source)
    {
        using AdminClient admin = new(source.Options);
        List<string> lines = [.. (await admin.ListPoliciesAsync(Token)).Select(policy => policy.Name)];
        foreach (S3Bucket bucket in await source.Client.ListBucketsAsync(Token))
        {
            lines.Add($"{bucket.Name} {await source.Client.FindBucketSettingAsync(bucket.Name, "encryption", Token)}");
            lines.AddRange(await DescribeAsync(source, bucket.Name));
        }

        return [.. lines];
    }

    [GeneratedRegex(@"^FAILED +(?!one copy of )(\S+) from (?!.*Only restores to a time before)")]
    private static partial Regex LostNow();

    private async Task SweepAsync(bool isFull)
    {
        await FillAsync();
        _state = IsWholeStore ? await DescribeAllAsync(store) : await DescribeAsync(store, Bucket);
        foreach ((string name, long size) in await ListFilesAsync())
        {
            _intact[name] = (await files.ReadAsync(name, 0, (int)size, Token))!;
        }

        // The reads of a verification show where the blocks are.
        ConcurrentDictionary<(string Name, int Offset), int> blocks = [];
        files.BeforeRead = (name, offset, length) => blocks[(name, (int)offset)] = Math.Min(length, _intact[name].Length);
        Assert.Empty(await VerifyAsync());
        files.BeforeRead = (_, _, _) => { };
        Assert.InRange(_intact.Count, 15, 40);

        Random random = new(1);
        foreach ((int index, (string name, byte[] whole)) in _intact.OrderBy(file => file.Key, StringComparer.Ordinal).Index())
        {
            int[] places = [.. blocks.Where(block => block.Key.Name == name).Select(block => block.Key.Offset + random.Next(block.Value))];
            bool isNeeded = places.Length > 0;
            if (!isNeeded)
            {
                // The file belongs to an earlier run, or to a layer of the catalog that has been merged.
                places = [whole.Length / 2];
            }
            else if (name.StartsWith(archive.RunFolder, StringComparison.Ordinal))
            {
                // These are in the magic, the format version, the key's id, the salt and the tag.
                places = [.. places, 0, 7, 8, 16, whole.Length - 1];
            }

            byte[]?[] damages = [null, whole[..(places[0] / 2)], .. places.Select(place => Flip(whole, place))];
            foreach (byte[]? damaged in isFull ? damages : damages.Skip(index % 3).Take(isNeeded ? 1 : 0))
            {
                await TryAsync(name, damaged, isNeeded);
            }
        }

        static byte[] Flip(byte[] whole, int place) => [.. whole[..place], (byte)(whole[place] ^ 2), .. whole[(place + 1)..]];
    }

    private async Task FillAsync()
    {
        // A policy stands for the identities, because an access key would cost several slow key derivations in each trial.
        using AdminClient admin = new(store.Options);
        byte[] policy = """{"Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}"""u8.ToArray();
        await admin.PutPolicyAsync("everything", policy, Token);
        await store.Client.CreateBucketAsync("empty", Token);
        await store.PutAsync(SmallStore.TablesBucket, StoreKeys.Names + "default/t");
        await store.PutAsync(Bucket, "deleted");
        for (int run = 1; run <= 3; run++)
        {
            await store.PutAsync(Bucket, $"a{run}");
            await store.PutAsync(Bucket, $"b{run}");
            await store.PutAsync(Bucket, "replaced");
            await BackUpAsync();
            if (run == 1)
            {
                await store.Client.DeleteObjectAsync(Bucket, "deleted", Token);
                await store.Client.EncryptBucketAsync(Bucket, Token);
            }
        }
    }

    private async Task TryAsync(string name, byte[]? damaged, bool isNeeded)
    {
        string trial = $"Trial {++_trial}, {name} with {damaged?.Length ?? -1} of {_intact[name].Length} bytes";
        string[] own = await FindOwnObjectsAsync(name);
        await files.DeleteAsync(name, Token);
        if (damaged is not null)
        {
            await files.PutAsync(name, damaged, Token);
        }

        string[] report = await VerifyAsync();
        string[] lost = [.. report.Select(line => LostNow().Match(line)).Where(match => match.Success).Select(match => KeyOf(match))];
        trial += $": {string.Join('\n', report)}";
        Assert.True(report.Length > 0 == isNeeded, trial);
        Assert.True(!lost.Except(own).Any(), trial);
        Assert.True(lost.Length <= 1 || damaged?.Length != _intact[name].Length, trial);
        if (_trial % 2 == 0)
        {
            await new BackupPruning(archive, new(_ => { })).RunAsync(await ReadRunAsync(), DateTimeOffset.UnixEpoch, Token);
        }

        string[] restored = await RestoreAsync(lost.Length);
        Assert.True(_state.Where(line => !lost.Contains(line.Split(' ')[0])).SequenceEqual(restored), trial);
        Assert.Equal(_state.Length - lost.Length, restored.Length);

        await BackUpAsync();
        Assert.All(await VerifyAsync(), line => Assert.Contains("Only restores to a time before", line, StringComparison.Ordinal));
        await ResetAsync(name);

        string KeyOf(Match match) => IsWholeStore ? match.Groups[1].Value : CatalogKeys.ObjectsOf(Bucket) + match.Groups[1].Value;
    }

    private async Task<string[]> FindOwnObjectsAsync(string name)
    {
        string prefix = IsWholeStore ? CatalogKeys.ObjectsOf(Bucket) : "";
        return await new Catalogue(archive, (await ReadRunAsync()).Layers).ReadAsync(prefix, Token)
            .Where(history => history.Versions[^1].Blocks.Any(block => archive.PackFolder + block.Pack == name))
            .Select(history => CatalogKeys.ObjectsOf(Bucket) + history.Key[prefix.Length..]).ToArrayAsync(Token);
    }

    private async Task<BackupRun> ReadRunAsync() => (await archive.FindNewestRunAsync(Token))!;

    private async Task<string[]> VerifyAsync()
    {
        ConcurrentQueue<string> lines = [];
        await BackupCheck.RunAsync(archive, await ReadRunAsync(), new(lines.Enqueue), Token);
        return [.. lines];
    }

    private async Task BackUpAsync()
    {
        BackupProgress progress = new(_ => { });
        if (IsWholeStore)
        {
            progress = await store.BackUpAsync(archive);
        }
        else
        {
            // A listing, unlike the change log, is certain to have the latest writes.
            using AdminClient admin = new(store.Options);
            RemoteBucket bucket = new(store.Client, admin, Bucket, progress.Tell);
            await new BucketBackup(bucket, archive, "test", DateTimeOffset.UtcNow, progress).RunAsync(mustList: true, Token);
        }

        Assert.Equal(0, progress.FailureCount);
    }

    private async Task<string[]> RestoreAsync(int lostCount)
    {
        if (IsWholeStore)
        {
            await using SmallStore fresh = await SmallStore.StartInMemoryAsync();
            if (lostCount > 0)
            {
                BackupException refusal = await Assert.ThrowsAsync<BackupException>(() => fresh.RestoreAsync(archive));
                Assert.Contains($"damaged or missing in the backup ({lostCount} in all)", refusal.Message, StringComparison.Ordinal);
            }

            await fresh.RestoreAsync(archive, isPartial: lostCount > 0);
            return await DescribeAllAsync(fresh);
        }

        using AdminClient admin = new(store.Options);
        RemoteBucket target = new(store.Client, admin, $"restored-{_trial}", _ => { });
        foreach (bool isApplied in new[] { false, true })
        {
            BackupProgress progress = new(_ => { });
            await new BucketRestore(archive, target, new() { IsApplied = isApplied }, progress).RunAsync(await ReadRunAsync(), Token);
            Assert.Equal((lostCount, _state.Length - lostCount), (progress.FailureCount, progress.VersionCount));
        }

        Assert.True(await store.Client.HasBucketSettingAsync(target.Name, "encryption", Token));
        return await DescribeAsync(store, target.Name);
    }

    private async Task<(string Name, long Size)[]> ListFilesAsync() =>
        await files.ListAsync(archive.RunFolder, Token).Concat(files.ListAsync(archive.PackFolder, Token)).ToArrayAsync(Token);

    private async Task ResetAsync(string damaged)
    {
        string[] present = [.. (await ListFilesAsync()).Select(file => file.Name)];
        foreach (string name in present.Except(_intact.Keys))
        {
            await files.DeleteAsync(name, Token);
        }

        foreach (string name in _intact.Keys.Except(present).Union([damaged]))
        {
            await files.PutAsync(name, _intact[name], Token);
        }
    }
}
