using System.Text;
using System.Text.Json;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Objects;
using Cairn.MinioDrives.Storage;
using Xunit;
using static Cairn.UnitTests.MinioDrives.MinioSample;

namespace Cairn.UnitTests.MinioDrives;

public sealed class IntactDriveTests
{
    [Theory]
    [InlineData("set", "d3 d1 d5 d2 d4")]
    [InlineData("single-2023", "d1")]
    [InlineData("pools", "d1 d2 d3 d4 d5 d6")]
    public async Task Every_version_equals_what_MinIO_served_and_no_file_changes(string name, string drives)
    {
        using MinioSample sample = new(name);
        (string, DateTime)[] ListFiles() => [.. sample.Find("", "*").Select(path => (path, File.GetLastWriteTimeUtc(path)))];
        (string, DateTime)[] before = ListFiles();
        MinioDriveSource source = sample.Open(drives);
        SourceCatalog catalog = await source.ReadCatalogAsync(Token);

        Assert.Empty(await sample.CompareAsync(source));
        Assert.Empty(catalog.Unreadable);
        Assert.Empty(catalog.Notes);
        Assert.Equal(before, ListFiles());
    }

    [Fact]
    public async Task Housekeeping_in_a_bucket_is_skipped_but_an_object_with_such_a_name_is_not()
    {
        using MinioSample sample = new("single-2023");
        string bucket = (await sample.Open("d1").ReadCatalogAsync(Token)).Buckets
            .First(found => sample.Find($"d1/{found.Name}", "xl.meta").Length > 0).Name;
        string metadata = sample.Find($"d1/{bucket}", "xl.meta")[0];
        Drives.HousekeepingTests.Scatter(sample.At($"d1/{bucket}"));
        Assert.Empty(await sample.CompareAsync(sample.Open("d1")));

        string folder = Directory.CreateDirectory(sample.At($"d1/{bucket}/#recycle/Thumbs.db")).FullName;
        File.Copy(metadata, Path.Join(folder, "xl.meta"));

        List<SourceKey> keys = await sample.Open("d1").ListKeysAsync(bucket, Token).ToListAsync(Token);
        Assert.Contains("#recycle/Thumbs.db", keys.Select(key => key.Key));
    }

    [Fact]
    public async Task The_catalog_has_the_settings_and_identities_but_no_foreign_folder()
    {
        using MinioSample sample = new();
        Directory.CreateDirectory(sample.At("d1/.cairn"));
        Directory.CreateDirectory(sample.At("d1/lost+found"));
        SourceCatalog catalog = await sample.Open().ReadCatalogAsync(Token);
        string Read(string file, string name, string field) =>
            JsonElement.Parse(catalog.Identities[file]).GetProperty(name).GetProperty(field).ToString();

        Assert.Empty(catalog.Notes);
        Assert.Equal(["locked", "plain", "settings", "suspended", "unreadable", "versions"], catalog.Buckets.Select(bucket => bucket.Name));
        Assert.Equal(["object-lock", "versioning"], catalog.Buckets[0].Settings.Keys.Order());
        Assert.Equal(["encryption", "lifecycle", "policy", "quota", "tagging"], catalog.Buckets[2].Settings.Keys.Order());
        Assert.Equal("alice-secret-0123", Read("users.json", "alice", "secretKey"));
        Assert.Equal(("enabled", "disabled"), (Read("users.json", "bob", "status"), Read("users.json", "disabled", "status")));
        Assert.Equal("""["bob","disabled"]""", Read("groups.json", "readers", "members"));
        Assert.Equal("read-plain", Read("group_mappings.json", "readers", "policy"));
        Assert.Equal("readwrite", Read("user_mappings.json", "alice", "policy"));
        Assert.Contains("s3:::plain", Read("policies.json", "read-plain", "Statement"), StringComparison.Ordinal);
        Assert.Contains("s3:::plain", Read("svcaccts.json", "alice-limited", "sessionPolicy"), StringComparison.Ordinal);
        Assert.Equal("", Read("svcaccts.json", "alice-inherits", "sessionPolicy"));
    }

    [Fact]
    public async Task Parts_have_the_numbers_and_sizes_that_the_client_sent()
    {
        using MinioSample sample = new();
        ILookup<string, SourceKey> keys = (await sample.Open().ListKeysAsync("plain", Token).ToListAsync(Token)).ToLookup(key => key.Key);

        Assert.Equal([new(2, 5 << 20), new(7, 5000)], await keys["kms/gaps.log"].Single().Versions[0].ListPartsAsync(Token));
        Assert.Equal([new(1, 1001)], await keys["s3/one-part"].Single().Versions[0].ListPartsAsync(Token));
        Assert.Empty(await keys["blocks"].Single().Versions[0].ListPartsAsync(Token));
    }

    [Fact]
    public void A_folder_that_is_listed_in_pages_yields_the_same_keys_including_those_below_another_key()
    {
        using MinioSample sample = new();
        string[] drives = [sample.At("d1"), sample.At("d2"), sample.At("d3")];
        Array.ForEach(drives, drive => Directory.Move($"{drive}/plain/copied", $"{drive}/plain/blocks/below"));
        Deployment deployment = new(drives);
        string[] keys = [.. deployment.List("plain", "").Select(key => key.Key)];

        Assert.Equal(["blocks", "blocks/below"], keys[..2]);
        Assert.All([1, 2, 7], names => Assert.Equal(keys, deployment.List("plain", "", names).Select(key => key.Key)));
    }

    [Theory]
    [InlineData(null, "is not set")]
    [InlineData("first:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", "does not decrypt it")]
    public async Task Without_the_right_key_exactly_the_encrypted_items_are_named(string? masterKey, string reason)
    {
        using MinioSample sample = new();
        MinioDriveSource source = sample.Open(masterKey: masterKey);
        Dictionary<string, string> named = await sample.CompareAsync(source);
        SourceCatalog catalog = await source.ReadCatalogAsync(Token);

        Assert.Contains(reason, named["plain/kms/headers"], StringComparison.Ordinal);
        Assert.All(named.Keys, key => Assert.Matches("^plain/(s3|kms)/|^versions/packages$", key));
        Assert.Empty(catalog.Identities);
        Assert.Contains(catalog.Unreadable, item => item.Name.Contains("users/alice", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Tiered_objects_and_those_with_a_customer_key_are_listed_and_refused()
    {
        using MinioSample sample = new();
        List<SourceKey> keys = await sample.Open().ListKeysAsync("unreadable", Token).ToListAsync(Token);

        Assert.Equal(["sse-c", "tiered"], keys.Select(key => key.Key));
        Assert.Matches("SSE-C", (await Assert.ThrowsAsync<InvalidDataException>(() => keys[0].Versions[0].OpenAsync(Token))).Message);
        Assert.Matches("tier COLD", (await Assert.ThrowsAsync<InvalidDataException>(() => keys[1].Versions[0].OpenAsync(Token))).Message);
    }

    [Theory]
    [InlineData("clear/CRC32")]
    [InlineData("s3/CRC32")]
    public async Task The_checksum_and_context_that_a_copy_inherits_from_an_encrypted_object_are_ignored(string key)
    {
        using MinioSample sample = new("single-2023");
        DriveSet set = new Deployment([sample.At("d1")]).Sets[0];
        StoredVersion copy = set.Read("plain", key).Versions[0], original = set.Read("plain", "kms/CRC32").Versions[0];
        Array.ForEach(["crc", "server-side-encryption-context"], name => copy.Entry.Internal[name] = original.Entry.Internal[name]);
        VersionDetails details = await new DriveVersion("plain", key, copy, KmsKey.TryParse(MasterKey)).DescribeAsync(Token);

        Assert.DoesNotContain("x-amz-checksum-crc32", details.Headers);
    }

    /// <summary>No real RustFS is involved in this test or the next.</summary>
    [Theory]
    [InlineData("x-rustfs-internal-compression", "lz4")]
    [InlineData("x-rustfs-encryption-key", "AAAA")]
    [InlineData("x-amz-server-side-encryption-customer-algorithm", "AES256")]
    public async Task The_formats_that_only_RustFS_has_are_refused(string name, string value)
    {
        VersionEntry entry = new();
        entry.AddMetadata(name, Encoding.UTF8.GetBytes(value), isInternal: false);
        DriveVersion version = new("bucket", "key", new StoredVersion(entry, _ => []), masterKey: null);

        Assert.Matches("running server", (await Assert.ThrowsAsync<InvalidDataException>(() => version.OpenAsync(Token))).Message);
    }

    [Fact]
    public async Task The_system_folder_of_RustFS_is_read_like_that_of_MinIO()
    {
        using MinioSample sample = new("pools");
        Array.ForEach(["d1", "d3", "d5"], drive => Directory.Move(sample.At($"{drive}/.minio.sys"), sample.At($"{drive}/.rustfs.sys")));

        Assert.Empty(await sample.CompareAsync(sample.Open("d1 d3 d5")));
    }

    [Fact]
    public void Wrong_drives_and_malformed_keys_are_refused_at_the_start()
    {
        using MinioSample sample = new("pools"), other = new();
        Directory.Move(other.At("d1"), sample.At("foreign"));

        Assert.Matches("No drive of MinIO", Assert.Throws<InvalidDataException>(() => sample.Open("absent")).Message);
        Assert.Matches("the same drive", Assert.Throws<InvalidDataException>(() => sample.Open("d1 d1")).Message);
        Assert.Matches("different MinIO deployments", Assert.Throws<InvalidDataException>(() => sample.Open("d1 foreign")).Message);
        Assert.Matches("32 bytes", Assert.Throws<InvalidDataException>(() => sample.Open("d1", "first:AAAA")).Message);
    }
}
