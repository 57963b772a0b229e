using System.Runtime.Versioning;
using Cairn.Migration.Sources;
using Cairn.MinioDrives;
using MessagePack;
using Xunit;
using static Cairn.UnitTests.MinioDrives.MinioSample;

namespace Cairn.UnitTests.MinioDrives;

/// <summary>The sample has three data shards and two parity shards.</summary>
[Trait("suite", "slow")]
public sealed class DamagedDriveTests : IDisposable
{
    private static readonly string[] ThreeDrives = ["d1", "d2", "d3"];

    private readonly MinioSample _sample = new();

    public void Dispose() => _sample.Dispose();

    [Theory]
    [InlineData("d1 d2 d3")]
    [InlineData("absent d2 d4 d5")]
    [InlineData("d1-stale d2 d3 d4 d5")]
    [InlineData("d1-stale d2 d3 d5")]
    public async Task Missing_and_stale_drives_within_parity_change_nothing(string drives)
    {
        MinioDriveSource source = _sample.Open(drives);

        Assert.Empty(await _sample.CompareAsync(source));
        Assert.Empty((await source.ReadCatalogAsync(Token)).Unreadable);
        Assert.NotEmpty(source.Warnings);
        Assert.DoesNotContain("empty", source.BucketFolders);
    }

    [Fact]
    public async Task What_a_stale_drive_makes_uncertain_is_named()
    {
        MinioDriveSource source = _sample.Open("d1-stale d2 d3");
        Dictionary<string, string> named = await _sample.CompareAsync(source);

        Assert.Matches("lost, or was deleted", named["plain/clear/dir-1"]);
        Assert.Equal(
            ["bucket empty", "settings of bucket settings", "bucket unreadable"],
            (await source.ReadCatalogAsync(Token)).Unreadable.Select(item => item.Name));
    }

    [Theory]
    [InlineData("""{"ItemsFailed":0,"Finished":true}""", true)]
    [InlineData("""{"ItemsFailed":2,"Finished":true}""", false)]
    [InlineData("""{"ItemsFailed":0,"Finished":false}""", false)]
    [InlineData("""{"ObjectsFailed":0}""", false)]
    [InlineData("""["damaged"]""", false)]
    [InlineData("", false)]
    public async Task Replaced_drives_are_read_but_only_a_complete_heal_proves_a_deletion(string json, bool isComplete)
    {
        byte[] tracker = json == "" ? [] : MessagePackSerializer.ConvertFromJson(json);
        Array.ForEach(ThreeDrives, drive => File.WriteAllBytes(_sample.At($"{drive}/.minio.sys/buckets/.healing.bin"), tracker));
        SourceCatalog catalog = await _sample.Open().ReadCatalogAsync(Token);

        Assert.Empty(catalog.Unreadable);
        Assert.Equal(isComplete ? 0 : 3, catalog.Notes.Count);
        Assert.Contains("user_mappings.json", catalog.Identities);
        Assert.Empty(await _sample.CompareAsync(_sample.Open()));

        Array.ForEach(ThreeDrives, drive => Directory.Delete(_sample.At($"{drive}/plain/blocks"), recursive: true));
        SourceKey key = await _sample.Open().ListKeysAsync("plain", Token).FirstAsync(Token);
        Assert.Matches(isComplete ? "leftover" : "lost", Assert.Single(isComplete ? key.Notes : key.Problems));
    }

    [Fact]
    public async Task Half_of_a_set_is_not_enough_if_it_is_still_healing()
    {
        using MinioSample pools = new("pools");
        Assert.Empty((await pools.Open("d1 d3 d5").ReadCatalogAsync(Token)).Unreadable);

        File.WriteAllBytes(pools.At("d3/.minio.sys/buckets/.healing.bin"), []);
        SourceCatalog catalog = await pools.Open("d1 d3 d5").ReadCatalogAsync(Token);
        Assert.StartsWith("erasure set 2", catalog.Unreadable[0].Name, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Copies_with_different_times_or_data_folders_are_one_object_if_their_ETags_agree()
    {
        for (byte drive = 1; drive <= 5; drive++)
        {
            string folder = Directory.GetDirectories(_sample.At($"d{drive}/plain/blocks")).Single();
            byte[] id = Guid.Parse(Path.GetFileName(folder)).ToByteArray(bigEndian: true);
            id[0] = drive;
            Directory.Move(folder, _sample.At($"d{drive}/plain/blocks/{new Guid(id, bigEndian: true)}"));
            ChangeField(drive, "DDir"u8, 2, drive);
            ChangeField(drive, "MTime"u8, 8, drive);
        }

        Assert.Empty(await _sample.CompareAsync(_sample.Open()));
    }

    [Fact]
    public async Task A_key_with_a_different_write_on_each_drive_is_named_as_lost()
    {
        for (byte drive = 1; drive <= 5; drive++)
        {
            ChangeField(drive, "etag"u8, 2, (byte)('0' + drive));
            ChangeField(drive, "MTime"u8, 8, drive);
        }

        Assert.Matches("lost", (await _sample.CompareAsync(_sample.Open()))["plain/blocks"]);
    }

    [Fact]
    public async Task Bitrot_is_repaired_for_each_block_until_one_block_has_too_few_shards()
    {
        string Shards(int drive) => _sample.Find($"d{drive}/plain/blocks", "part.1")[0];
        Array.ForEach([1, 2], drive => FlipBit(Shards(drive), 100));
        Array.ForEach([3, 4], drive => FlipBit(Shards(drive), ^100));
        Assert.Empty(await _sample.CompareAsync(_sample.Open()));

        File.Delete(Shards(5));
        Assert.Matches("too few intact shards", Assert.Single(await _sample.CompareAsync(_sample.Open())).Value);
    }

    [Fact]
    public async Task Shards_that_were_copied_from_another_drive_are_not_used()
    {
        foreach (string path in _sample.Find("d2/plain/clear", "xl.meta"))
        {
            File.Copy(path, path.Replace(_sample.At("d2"), _sample.At("d1"), StringComparison.Ordinal), overwrite: true);
        }

        Assert.Empty(await _sample.CompareAsync(_sample.Open()));
    }

    [Fact]
    public async Task With_random_damage_on_more_and_more_drives_each_key_is_exact_or_named()
    {
        Random random = new(1);
        for (int drive = 1; drive <= 5; drive++)
        {
            foreach (string path in _sample.Find($"d{drive}", "xl.meta").Concat(_sample.Find($"d{drive}", "part.*")))
            {
                File.WriteAllBytes(path, FormatFuzzTests.Mutate(File.ReadAllBytes(path), random));
            }

            MinioDriveSource source = _sample.Open();
            Assert.Equal(drive > 2, (await _sample.CompareAsync(source)).Count > 0);
            Assert.Equal(drive > 2, (await source.ReadCatalogAsync(Token)).Unreadable.Count > 0);
        }
    }

    [Theory]
    [InlineData("d1 d2 d5 d6", "erasure set 2")]
    [InlineData("d1 d2 d3 d4", "a pool")]
    [InlineData("d5 d6", "a pool")]
    public async Task A_whole_missing_set_or_pool_is_named(string drives, string name)
    {
        using MinioSample pools = new("pools");
        MinioDriveSource source = pools.Open(drives);

        Assert.StartsWith(name, (await source.ReadCatalogAsync(Token)).Unreadable[0].Name, StringComparison.Ordinal);
        Assert.Equal(["plain/"], (await pools.CompareAsync(source)).Keys);
    }

    [Fact]
    public async Task An_unreadable_policy_withholds_all_attachments()
    {
        Array.ForEach(ThreeDrives, drive => FlipBit(_sample.Find($"{drive}/.minio.sys/config/iam/policies", "xl.meta")[0], 50));
        SourceCatalog catalog = await _sample.Open().ReadCatalogAsync(Token);

        Assert.Equal(["groups.json", "svcaccts.json", "users.json"], catalog.Identities.Keys.Order());
        Assert.Equal("policy attachments", catalog.Unreadable[^1].Name);
    }

    [Fact]
    public async Task Foreign_files_links_and_the_oldest_format_are_named()
    {
        File.WriteAllText(_sample.At("d2/plain/notes.txt"), "text");
        Directory.CreateSymbolicLink(_sample.At("d1/plain/loop"), ".");
        Array.ForEach(ThreeDrives, drive => File.WriteAllText(_sample.At($"{drive}/plain/clear/xl.json"), "{}"));

        Assert.Equal(["plain/clear", "plain/loop", "plain/notes.txt"], (await _sample.CompareAsync(_sample.Open())).Keys);
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task A_folder_without_permissions_is_named()
    {
        string[] folders = [.. ThreeDrives.Select(drive => _sample.At($"{drive}/plain/clear"))];
        UnixFileMode mode = File.GetUnixFileMode(folders[0]);
        Array.ForEach(folders, folder => File.SetUnixFileMode(folder, UnixFileMode.None));
        Dictionary<string, string> named = await _sample.CompareAsync(_sample.Open("d1 d2 d3"));
        Array.ForEach(folders, folder => File.SetUnixFileMode(folder, mode));

        // Root can read the folder regardless.
        Assert.Equal(Environment.IsPrivilegedProcess ? [] : ["plain/clear", "plain/clear/"], named.Keys.ToArray());
    }

    [Fact]
    public async Task Drives_that_change_or_disappear_after_the_listing_cause_errors()
    {
        MinioDriveSource source = _sample.Open("d1 d2 d3");
        SourceKey key = await source.ListKeysAsync("settings", Token).FirstAsync(Token);
        File.SetLastWriteTimeUtc(_sample.At($"d1/settings/{key.Key}/xl.meta"), DateTime.UnixEpoch);
        await using Stream content = await key.Versions[0].OpenAsync(Token);
        Assert.Matches("Stop MinIO", Assert.Throws<InvalidDataException>(() => content.ReadByte()).Message);
        Assert.Throws<IOException>(() => content.ReadByte());

        Array.ForEach(ThreeDrives, drive => Directory.Move(_sample.At(drive), _sample.At($"{drive}-gone")));
        await Assert.ThrowsAsync<IOException>(async () => await source.ListKeysAsync("plain", Token).ToListAsync(Token));
    }

    /// <summary>Sets one byte of a field's encoded value in the xl.meta of the key "blocks".</summary>
    private void ChangeField(int drive, ReadOnlySpan<byte> field, int offset, byte value)
    {
        string path = _sample.At($"d{drive}/plain/blocks/xl.meta");
        byte[] file = File.ReadAllBytes(path);
        file[file.AsSpan().IndexOf(field) + field.Length + offset] = value;
        FormatFuzzTests.CorrectChecksum(file);
        File.WriteAllBytes(path, file);
    }
}
