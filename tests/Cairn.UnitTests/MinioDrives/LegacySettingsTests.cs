using System.Buffers.Binary;
using System.Text;
using Cairn.Migration.Sources;
using Cairn.MinioDrives.Catalog;
using Xunit;
using static Cairn.UnitTests.MinioDrives.MinioSample;

namespace Cairn.UnitTests.MinioDrives;

public sealed class LegacySettingsTests : IDisposable
{
    private const string Folder = ".minio.sys/buckets/photos";
    private const string LockFlag = """{"x-amz-bucket-object-lock-enabled":true}""";

    private readonly PlainDrive _drive = new();

    public void Dispose() => _drive.Dispose();

    [Theory]
    [InlineData("policy.json", "policy")]
    [InlineData("lifecycle.xml", "lifecycle")]
    [InlineData("notification.xml", "notification")]
    [InlineData("bucket-encryption.xml", "encryption")]
    [InlineData("tagging.xml", "tagging")]
    [InlineData("quota.json", "quota")]
    [InlineData("replication.xml", "replication")]
    [InlineData("object-lock.xml", "object-lock")]
    public async Task Each_old_file_is_a_setting_and_does_not_hide_an_object_of_its_name(string file, string setting)
    {
        _drive.Write($"{Folder}/{file}", "document");
        _drive.Write($"photos/{file}", "object");
        SourceCatalog catalog = await _drive.ReadCatalogAsync();
        SourceKey key = await _drive.Open().ListKeysAsync("photos", Token).SingleAsync(Token);

        Assert.Equal([(setting, "document")], ListSettings(catalog));
        Assert.Empty(catalog.Unreadable);
        Assert.Equal(6, Assert.Single(key.Versions).Size);
    }

    [Fact]
    public async Task The_metadata_of_an_object_with_the_name_of_an_old_file_is_no_setting()
    {
        _drive.Write($"{Folder}/policy.json/fs.json", "{}");
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Empty(ListSettings(catalog));
        Assert.Empty(catalog.Unreadable);
    }

    [Fact]
    public async Task The_lock_flag_enables_object_lock_and_keeps_a_default_retention()
    {
        _drive.Write($"{Folder}/object-lock-enabled.json", LockFlag.Replace("true", "false", StringComparison.Ordinal));
        Assert.Empty(ListSettings(await _drive.ReadCatalogAsync()));

        _drive.Write($"{Folder}/object-lock-enabled.json", LockFlag);
        Assert.Matches("ObjectLockEnabled>Enabled", Assert.Single(ListSettings(await _drive.ReadCatalogAsync())).Text);

        _drive.Write($"{Folder}/object-lock.xml", "retention");
        Assert.Equal([("object-lock", "retention")], ListSettings(await _drive.ReadCatalogAsync()));
    }

    [Theory]
    [InlineData(1970, "old", "new", true)]
    [InlineData(1970, "new", "new", false)]
    [InlineData(1, "old", "old", false)]
    public async Task An_old_file_replaces_only_metadata_without_a_creation_time_and_is_named_otherwise(
        int createdYear, string oldPolicy, string expected, bool isNamed)
    {
        _drive.Write($"{Folder}/.metadata.bin", BuildMetadata(createdYear, "PolicyConfigJSON"));
        _drive.Write($"{Folder}/policy.json", oldPolicy);
        SourceCatalog catalog = await _drive.ReadCatalogAsync();

        Assert.Equal([("policy", expected)], ListSettings(catalog));
        Assert.Equal(isNamed, catalog.Unreadable.Any(item => Path.GetFileName(item.Name) == "policy.json"));
        Assert.Equal(isNamed, catalog.Buckets[0].IsPolicyUnknown);
    }

    [Fact]
    public async Task An_old_policy_in_the_oldest_erasure_format_is_named()
    {
        using MinioSample sample = new("single-2023");
        Directory.CreateDirectory(sample.At("d1/photos"));
        Directory.CreateDirectory(sample.At($"d1/{Folder}/policy.json"));
        File.WriteAllText(sample.At($"d1/{Folder}/policy.json/xl.json"), "{}");
        SourceCatalog catalog = await sample.Open("d1").ReadCatalogAsync(Token);

        Assert.StartsWith("policy of bucket photos", Assert.Single(catalog.Unreadable).Name, StringComparison.Ordinal);
        Assert.True(catalog.Buckets.Single(bucket => bucket.Name == "photos").IsPolicyUnknown);
    }

    [Fact]
    public void The_public_access_block_of_RustFS_has_the_name_that_a_migration_applies() => Assert.Equal(
        ["publicAccessBlock"],
        BucketMetadata.Parse("photos", BuildMetadata(1970, "PublicAccessBlockConfigXML")).Settings.Keys);

    private static (string Name, string Text)[] ListSettings(SourceCatalog catalog) =>
        [.. catalog.Buckets.Single().Settings.Select(setting => (setting.Key, Encoding.UTF8.GetString(setting.Value)))];

    /// <summary>Builds a .metadata.bin in which one field has the content "new".</summary>
    private static byte[] BuildMetadata(int createdYear, string field)
    {
        byte[] time = new byte[12];
        DateTimeOffset created = new(createdYear, 1, 1, 0, 0, 0, TimeSpan.Zero);
        BinaryPrimitives.WriteInt64BigEndian(time, created.ToUnixTimeSeconds());
        return
        [
            1, 0, 1, 0, 0x82, 0xA7, .. "Created"u8, 0xC7, 12, 5, .. time,
            0xD9, (byte)field.Length, .. Encoding.UTF8.GetBytes(field), 0xC4, 3, .. "new"u8,
        ];
    }
}
