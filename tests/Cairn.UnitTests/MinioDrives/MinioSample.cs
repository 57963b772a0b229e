using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Migration.Sources;
using Cairn.MinioDrives;
using Cairn.Primitives.Codecs;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.MinioDrives;

/// <summary>A scratch copy of drives that a real MinIO wrote, with that MinIO's responses. minio_samples.py creates the archives.</summary>
internal sealed class MinioSample : IDisposable
{
    public const string MasterKey = "first:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

    private static readonly string[] ComparedHeaders =
    [
        "content-type", "content-encoding", "content-language", "content-disposition", "cache-control", "x-amz-server-side-encryption",
        "x-amz-object-lock-mode", "x-amz-checksum-crc32", "x-amz-checksum-crc32c", "x-amz-checksum-sha1", "x-amz-checksum-sha256",
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-minio-");
    private readonly JsonElement _record;

    public MinioSample(string name = "set")
    {
        string path = Path.Join(Repository.Root, "tests/Cairn.UnitTests/MinioDrives/samples", $"{name}.tar.gz");
        using GZipStream archive = new(File.OpenRead(path), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _folder.FullName, overwriteFiles: false);
        _record = JsonElement.Parse(File.ReadAllBytes(At("record.json")));
    }

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public string At(string path) => Path.Join(_folder.FullName, path);

    /// <summary>Finds files below a path on one drive.</summary>
    public string[] Find(string path, string pattern) =>
        [.. Directory.GetFiles(At(path), pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    public MinioDriveSource Open(string drives = "d1 d2 d3 d4 d5", string? masterKey = MasterKey) => MinioDriveSource.Open(
        [.. drives.Split(' ').Select(At)],
        new MinioSecrets { KmsSecretKey = masterKey, RootUser = "peer-admin", RootPassword = "peer-secret-0123456789" });

    public static void FlipBit(string path, Index position)
    {
        byte[] content = File.ReadAllBytes(path);
        content[position] ^= 4;
        File.WriteAllBytes(path, content);
    }

    /// <summary>Asserts that each key is either exactly what MinIO served or named as unreadable, and returns the named ones.</summary>
    public async Task<Dictionary<string, string>> CompareAsync(MinioDriveSource source)
    {
        Dictionary<string, string> named = [];
        foreach (JsonProperty bucket in _record.EnumerateObject())
        {
            Dictionary<string, JsonElement> expected = bucket.Value.GetProperty("keys").Deserialize<Dictionary<string, JsonElement>>()!;
            List<SourceKey> keys = await source.ListKeysAsync(bucket.Name, Token).ToListAsync(Token);
            Assert.All(keys.Zip(keys.Skip(1)), pair => Assert.True(Utf8Order.Compare(pair.First.Key, pair.Second.Key) < 0));
            foreach (SourceKey key in keys)
            {
                JsonElement[] versions = expected.Remove(key.Key, out JsonElement recorded) ? [.. recorded.EnumerateArray()] : [];
                if ((key.Problems is [var problem, ..] ? problem : await CompareKeyAsync(versions, key)) is { } reason)
                {
                    named[$"{bucket.Name}/{key.Key}"] = reason;
                }
            }

            Assert.All(expected.Keys, key => Assert.Contains(
                named.Keys, prefix => prefix.EndsWith('/') && $"{bucket.Name}/{key}".StartsWith(prefix, StringComparison.Ordinal)));
        }

        return named;
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static async Task<string?> CompareKeyAsync(JsonElement[] expected, SourceKey key)
    {
        Assert.Equal(
            expected.Select(version => (key.Key, version.GetProperty("VersionId").GetString(), !version.TryGetProperty("ETag", out _))),
            key.Versions.Select(version => (key.Key, (string?)version.Id, version.IsDeleteMarker)));
        try
        {
            foreach ((JsonElement recorded, SourceVersion version) in expected.Zip(key.Versions).Where(pair => !pair.Second.IsDeleteMarker))
            {
                await CompareVersionAsync(key.Key, recorded, version);
            }

            return null;
        }
        catch (InvalidDataException error)
        {
            return error.Message;
        }
    }

    private static async Task CompareVersionAsync(string key, JsonElement expected, SourceVersion version)
    {
        string? Field(string name) => expected.EnumerateObject()
            .Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(field => $"{field.Value}").FirstOrDefault();
        Dictionary<string, string> Map(string name) => JsonSerializer.Deserialize<Dictionary<string, string>>(Field(name) ?? "{}")!;
        static long? Time(string? text) =>
            text is null ? null : DateTimeOffset.Parse(text, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();

        (IReadOnlyDictionary<string, string> headers, IReadOnlyDictionary<string, string> tags) = await version.DescribeAsync(Token);
        await using Stream content = await version.OpenAsync(Token);
        Assert.Equal((key, Field("Content")), (key, Convert.ToHexStringLower(await SHA256.HashDataAsync(content, Token))));
        Assert.Equal((key, Field("ETag"), Field("ContentLength")), (key, $"\"{version.ETag}\"", $"{version.Size}"));
        Assert.Equal((key, Time(Field("LastModified"))), (key, version.Modified.ToUnixTimeMilliseconds()));
        Assert.Equal(Time(Field("ObjectLockRetainUntilDate")), Time(headers.GetValueOrDefault("x-amz-object-lock-retain-until-date")));
        Assert.Equal(Field("ObjectLockLegalHoldStatus"), headers.GetValueOrDefault("x-amz-object-lock-legal-hold"));
        foreach (string name in ComparedHeaders)
        {
            // The release of 2023 stores the checksum of a multipart upload, but does not serve it.
            string? served = Field(string.Concat(name.Split('-').Except(["x", "amz"])));
            string? read = headers.GetValueOrDefault(name);
            Assert.True(served == read || (served, read) is (null, [.., '=', '-', _]), $"{key}: {name} is {read} instead of {served}.");
        }

        Assert.Equal(Map("Tags"), tags);
        Assert.Equal(
            Map("Metadata").ToDictionary(pair => $"x-amz-meta-{pair.Key}", pair => pair.Value),
            headers.Where(header => header.Key.StartsWith("x-amz-meta-", StringComparison.Ordinal)).ToDictionary());
    }
}
