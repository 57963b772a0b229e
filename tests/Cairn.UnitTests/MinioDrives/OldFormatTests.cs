using System.IO.Hashing;
using Cairn.Migration.Sources;
using Cairn.MinioCiphers;
using Cairn.MinioDrives;
using Cairn.MinioDrives.Formats;
using MessagePack;
using Xunit;
using static Cairn.UnitTests.MinioDrives.MinioSample;

namespace Cairn.UnitTests.MinioDrives;

/// <summary>These files are built from descriptions of the formats, because no release of MinIO that writes them is available.</summary>
public sealed class OldFormatTests : IDisposable
{
    private const string MetadataPath = "fs/.minio.sys/buckets/photos/a/b/fs.json";

    private readonly MinioSample _sample = new("single-2023");

    public OldFormatTests()
    {
        Write("fs/.minio.sys/format.json", """{"version":"1","format":"fs","fs":{"version":"2"}}"""u8);
        Write("fs/photos/a/b", "onetwo!"u8);
        Write(MetadataPath, """{"meta":{"etag":"ab-2","X-Amz-Meta-A":"b"},"parts":[{"number":1,"size":3},{"number":4,"size":4}]}"""u8);
    }

    public void Dispose() => _sample.Dispose();

    [Fact]
    public async Task In_the_plain_file_mode_files_and_empty_folders_are_objects()
    {
        Write("fs/photos/a-by-hand", "text"u8);
        Directory.CreateDirectory(_sample.At("fs/photos/empty"));
        List<SourceKey> keys = await _sample.Open("fs").ListKeysAsync("photos", Token).ToListAsync(Token);
        using StreamReader content = new(await keys[1].Versions[0].OpenAsync(Token));

        Assert.Equal([("a-by-hand", 4L), ("a/b", 7), ("empty/", 0)], keys.Select(key => (key.Key, key.Versions.Single().Size)));
        Assert.Equal("onetwo!", await content.ReadToEndAsync(Token));
        Assert.Equal("b", (await keys[1].Versions[0].DescribeAsync(Token)).Headers["x-amz-meta-a"]);
        Assert.Equal([new(1, 3), new(4, 4)], await keys[1].Versions[0].ListPartsAsync(Token));
        Assert.Empty(await keys[0].Versions[0].ListPartsAsync(Token));
    }

    [Theory]
    [InlineData(null, "image/png", "00000000000000000000000000000000-1")]
    [InlineData("""{"version":"1.0.0","meta":{"md5Sum":"ab"}}""", "image/png", "ab")]
    [InlineData("""{"meta":{"etag":"cd","content-type":"a/b","Content-Type":"c/d"}}""", "a/b", "cd")]
    [InlineData("""{"meta":{"etag":"cd","Content-Type":"c/d","content-type":"a/b"}}""", "a/b", "cd")]
    public async Task A_plain_file_has_the_type_and_ETag_that_MinIO_served(string? json, string type, string etag)
    {
        using PlainDrive drive = new();
        drive.Write("photos/a.png", "image");
        if (json is not null)
        {
            drive.Write(".minio.sys/buckets/photos/a.png/fs.json", json);
        }

        SourceVersion version = (await drive.Open().ListKeysAsync("photos", Token).SingleAsync(Token)).Versions[0];
        Assert.Equal((type, etag), ((await version.DescribeAsync(Token)).Headers["content-type"], version.ETag));
    }

    [Fact]
    public async Task Metadata_with_the_prefix_of_MinIO_is_named()
    {
        Write(MetadataPath, """{"meta":{"X-Minio-Meta-A":"b"}}"""u8);
        SourceKey key = await _sample.Open("fs").ListKeysAsync("photos", Token).SingleAsync(Token);

        Assert.Matches("x-minio-meta-a", Assert.Single(key.Notes));
    }

    [Fact]
    public async Task A_file_with_mutated_metadata_is_listed_whole_or_named()
    {
        byte[] original = File.ReadAllBytes(_sample.At(MetadataPath));
        MinioDriveSource source = _sample.Open("fs");
        for (int seed = 0; seed < 200; seed++)
        {
            Write(MetadataPath, FormatFuzzTests.Mutate(original, new Random(seed)));
            Assert.True(await source.ListKeysAsync("photos", Token).SingleAsync(Token) is { Problems: [_] } or { Versions: [{ Size: 7 }] });
        }
    }

    [Fact]
    public async Task Identities_can_be_plain_or_encrypted_with_the_root_credentials()
    {
        byte[] user = [.. """{"credentials":{"secretKey":"12345678"}}"""u8];
        Write("fs/.minio.sys/config/iam/users/a/identity.json", user);
        Write("fs/.minio.sys/config/iam/users/b/identity.json", SealedBody.Seal(user, "peer-admin:peer-secret-0123456789"));
        Write("fs/.minio.sys/config/iam/users/c/identity.json", SealedBody.Seal(user, "other:password"));
        SourceCatalog catalog = await _sample.Open("fs").ReadCatalogAsync(Token);

        Assert.Equal(2, catalog.Identities["users.json"].AsSpan().Count("12345678"u8));
        Assert.Matches("users/c", Assert.Single(catalog.Unreadable).Name);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Metadata_without_headers_is_read(byte minorVersion)
    {
        const string MetaPath = "d1/plain/copied/xl.meta";
        PackedValue current = new(File.ReadAllBytes(_sample.At(MetaPath)).AsMemory(8));
        byte[] block = [0x81, 0xA8, .. "Versions"u8, 0x91, .. new PackedValue(current.Bytes).Next.Next.Next.Next.Bytes.Span];
        byte[] checksum = minorVersion == 2 ? MessagePackSerializer.Serialize((uint)XxHash64.HashToUInt64(block)) : [];
        byte[] packed = [.. MessagePackSerializer.Serialize(block), .. checksum];
        Write(MetaPath, [.. "XL2 "u8, 1, 0, minorVersion, 0, .. packed, .. current.Next.Rest.Span]);

        Assert.Empty(await _sample.CompareAsync(_sample.Open("d1")));
        Assert.Equal(50, XlMeta.Parse((byte[])[.. "XL2 1   "u8, .. block]).Single().Parts.Single().StoredSize);
    }

    private void Write(string path, ReadOnlySpan<byte> content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_sample.At(path))!);
        File.WriteAllBytes(_sample.At(path), content);
    }
}
