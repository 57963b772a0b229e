using System.Text;
using Cairn.Backup;
using Cairn.Backup.Files;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.Cli.Backup;

/// <summary>The format, and what becomes of a backup whose files are not what was written.</summary>
public sealed class BackupDamageTests
{
    private static readonly string Sample = Path.Combine(Repository.Root, "tests", "Cairn.UnitTests", "Cli", "Backup", "sample-v1");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The sample is a released format: it is never written again.</summary>
    [Fact]
    public async Task The_sample_of_format_1_is_restored()
    {
        BucketArchive archive = new(new FolderFiles(Sample), new BackupKey(BackupBench.Secret), "photos");
        MemoryBucket target = new(new KillSwitch());
        await new BucketRestore(archive, target, new() { WithVersions = true, IsApplied = true }, new(_ => { }))
            .RunAsync((await archive.FindNewestRunAsync(Token))!, Token);
        Assert.Equal(["a=onetext/plain", "a=twotext/plain", "b=threetext/plain", "b=marker"], target.Describe(withVersions: true));
    }

    [Fact]
    public async Task A_damaged_or_swapped_file_is_reported_and_costs_only_what_the_verification_counts()
    {
        BackupBench bench = await FillAsync();
        await bench.PruneAsync(DateTimeOffset.UnixEpoch);
        string[] expected = bench.Bucket.Describe(withVersions: true);
        KeyValuePair<string, byte[]>[] files = [.. bench.Files.Content.OrderBy(file => file.Value.Length)];
        Random random = new(1);
        for (int trial = 0; trial < 600; trial++)
        {
            (string name, byte[] whole) = files[random.Next(files.Length)];
            byte[] flipped = [.. whole];
            flipped[random.Next(whole.Length)] ^= (byte)(1 << random.Next(8));
            byte[][] others = [.. files.Select(file => file.Value).Where(other => !other.SequenceEqual(whole))];
            bench.Files.Content[name] = random.Next(3) switch
            {
                0 => flipped,
                1 => whole[..random.Next(whole.Length)],
                _ => others[random.Next(others.Length)],
            };

            BackupProgress check = await VerifyAsync(bench);
            string[] restored = await bench.ReadAtAsync(null);
            Assert.True(check.FailureCount + check.DamagedCopyCount > 0, $"trial {trial}, {name}");
            Assert.Empty(restored.Except(expected));
            Assert.Equal(expected.Length - check.FailureCount, restored.Length);
            Assert.Equal(check.FailureCount, bench.Progress.FailureCount);
            bench.Files.Content[name] = whole;
        }

        Assert.Equal(expected, await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task Without_a_verification_a_run_repairs_two_damaged_copies_and_a_missing_pack()
    {
        BackupBench bench = await FillAsync();
        BlockAddress index = (await bench.ReadRunAsync()).Layers[0].Index;
        bench.Files.Content.Remove(bench.Archive.PackFolder + (await FindFirstBlockAsync(bench, "same")).Pack, out _);
        bench.Files.Content[bench.Archive.PackFolder + index.Pack][index.Offset] ^= 1;
        bench.Files.Content[bench.Archive.PackFolder + index.Pack + BucketArchive.CopySuffix][0] ^= 1;

        await bench.RunAsync();

        BackupProgress check = await VerifyAsync(bench);
        Assert.Equal((0, 0), (check.FailureCount, check.DamagedCopyCount));
        Assert.Equal(bench.Bucket.Describe(withVersions: true), await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task A_run_fails_while_it_cannot_replace_a_damaged_version_that_the_store_still_has()
    {
        BackupBench bench = await FillAsync();
        BlockAddress first = await FindFirstBlockAsync(bench, "same");
        bench.Files.Content[bench.Archive.PackFolder + first.Pack][first.Offset] ^= 1;
        await VerifyAsync(bench);
        bench.Bucket.Unreadable.Add("same");
        await bench.RunAsync();
        Assert.Equal(1, bench.Progress.FailureCount);

        bench.Bucket.Unreadable.Clear();
        await bench.RunAsync();
        Assert.DoesNotContain(bench.Files.Content.Keys, name => name.StartsWith("damaged/", StringComparison.Ordinal));
        Assert.Equal(bench.Bucket.Describe(withVersions: true), await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task A_run_without_an_intact_file_is_never_passed_over_in_silence_and_the_remedy_works()
    {
        BackupBench bench = await FillAsync();
        string[] names = [.. bench.Files.Content.Keys.Where(name => name.StartsWith("runs/photos/0000000003", StringComparison.Ordinal))];
        Array.ForEach(names, name => bench.Files.Content[name] = []);
        Assert.Null(await bench.Archive.FindLaterRunWarningAsync(BackupRun.None with { Number = 3 }, Token));

        BackupException damage = await Assert.ThrowsAsync<BackupException>(() => bench.ReadAtAsync(null));
        await Assert.ThrowsAsync<BackupException>(() => bench.PruneAsync(bench.Bucket.Now));
        Assert.Contains($"move {string.Join(" and ", names.Order(StringComparer.Ordinal))} out", damage.Message, StringComparison.Ordinal);

        Array.ForEach(names, name => bench.Files.Content.Remove(name, out _));
        Assert.Equal(4, (await bench.ReadAtAsync(null)).Length);
        Assert.NotNull(await bench.Archive.FindLaterRunWarningAsync(await bench.ReadRunAsync(), Token));
    }

    [Fact]
    public async Task A_damaged_version_is_named_and_keeps_no_newer_one_away_also_in_a_second_restore()
    {
        BackupBench bench = await FillAsync();
        Catalogue catalogue = new(bench.Archive, (await bench.ReadRunAsync()).Layers);
        KeyHistory same = await catalogue.ReadAsync("same", Token).FirstAsync(Token);
        BlockAddress second = same.Versions[1].Blocks[0];
        bench.Files.Content[bench.Archive.PackFolder + second.Pack][second.Offset] ^= 1;
        MemoryBucket target = new(bench.Kill);
        for (int restore = 0; restore < 2; restore++)
        {
            await bench.RestoreAsync(new() { Prefix = "same", NewPrefix = "same", WithVersions = true, IsApplied = true }, target);
            Assert.Equal(["same=secret 0", "same=secret 2"], target.Describe(withVersions: true));
            Assert.Equal(1, bench.Progress.FailureCount);
        }
    }

    [Fact]
    public async Task A_second_restore_does_not_take_an_equal_later_version_for_the_damaged_one()
    {
        BackupBench bench = new(isVersioned: true);
        bench.Bucket.Write("key", "equal");
        bench.Bucket.Write("key", "equal");
        await bench.RunAsync();
        BlockAddress first = await FindFirstBlockAsync(bench, "key");
        bench.Files.Content[bench.Archive.PackFolder + first.Pack][first.Offset] ^= 1;
        MemoryBucket target = new(bench.Kill);
        for (int restore = 0; restore < 2; restore++)
        {
            await bench.RestoreAsync(new() { WithVersions = true, IsApplied = true }, target);
            Assert.Equal(["key=equal"], target.Describe(withVersions: true));
            Assert.Equal(1, bench.Progress.FailureCount);
        }
    }

    [Fact]
    public async Task Content_is_not_given_up_while_the_whole_backup_is_away()
    {
        BackupBench bench = await FillAsync();
        BlockAddress first = await FindFirstBlockAsync(bench, "same");
        Assert.True(bench.Files.Content.Remove(bench.Archive.PackFolder + first.Pack, out _));
        Assert.True((await Assert.ThrowsAsync<BackupException>(() => bench.Archive.ReadBlockAsync(first, Token))).IsContentLost);
        bench.Files.Content.Clear();
        Assert.False((await Assert.ThrowsAsync<BackupException>(() => bench.Archive.ReadBlockAsync(first, Token))).IsContentLost);
    }

    [Fact]
    public async Task The_parser_answers_garbage_behind_a_valid_seal_with_its_own_error()
    {
        BackupBench bench = await FillAsync();
        KeyHistory[] page =
            await new Catalogue(bench.Archive, (await bench.ReadRunAsync()).Layers).ReadAsync("", Token).ToArrayAsync(Token);
        byte[] whole = BackupJson.Encode(page, BackupJson.Default.KeyHistoryArray);
        Random random = new(2);
        int refused = 0;
        for (int trial = 0; trial < 1000; trial++)
        {
            byte[] bytes = whole[..(trial % 4 == 0 ? random.Next(1, whole.Length) : whole.Length)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            Exception? failure = Record.Exception(() => BackupJson.Decode(bytes, BackupJson.Default.KeyHistoryArray, "page"));
            Assert.True(failure is null or BackupException, $"trial {trial}: {failure}");
            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 300, 1000);
    }

    [Theory]
    [InlineData("packs/", "dropped")]
    [InlineData("packs/", "cut")]
    [InlineData("packs/", "zeroed")]
    [InlineData("runs/", "dropped")]
    public async Task A_lying_target_fails_the_run_and_the_next_run_saves_the_change(string folder, string lie)
    {
        BackupBench bench = await FillAsync();
        bench.Bucket.Write("late", "comer");
        int lies = 0;
        bench.Files.Keep = (name, content) => !name.StartsWith(folder, StringComparison.Ordinal) || lies++ > 0 ? content
            : lie switch { "cut" => content[..^1], "zeroed" => new byte[content.Length], _ => null };
        await Assert.ThrowsAsync<BackupException>(bench.RunAsync);
        await bench.RunAsync();
        Assert.Contains("late=comer", await bench.ReadAtAsync(null));
    }

    [Fact]
    public async Task Another_key_is_told_from_damage_and_nothing_is_readable_without_one()
    {
        BackupBench bench = await FillAsync();
        BucketArchive other = new(bench.Files, new BackupKey(new byte[BackupKey.SecretBytes]), "photos");
        BackupException wrong = await Assert.ThrowsAsync<BackupException>(() => other.FindNewestRunAsync(Token));
        Assert.StartsWith("The key is wrong", wrong.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(bench.Files.Content.Values, file => Encoding.ASCII.GetString(file).Contains("secret"));
        Assert.Throws<BackupException>(() => new BucketArchive(bench.Files, bench.Archive.Key, "../up"));
    }

    private static async Task<BackupProgress> VerifyAsync(BackupBench bench)
    {
        BackupProgress check = new(_ => { });
        await BackupCheck.RunAsync(bench.Archive, await bench.ReadRunAsync(), check, Token);
        return check;
    }

    private static async Task<BlockAddress> FindFirstBlockAsync(BackupBench bench, string key) =>
        (await new Catalogue(bench.Archive, (await bench.ReadRunAsync()).Layers).ReadAsync(key, Token).FirstAsync(Token))
        .Versions[0].Blocks[0];

    private static async Task<BackupBench> FillAsync()
    {
        BackupBench bench = new(isVersioned: true);
        for (int run = 0; run < 3; run++)
        {
            bench.Bucket.Write("same", $"secret {run}");
            bench.Bucket.Write($"secret {run}", new string('x', 50));
            await bench.RunAsync();
        }

        return bench;
    }
}
