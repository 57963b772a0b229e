using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using Cairn.MinioCiphers;
using Cairn.MinioDrives.Catalog;
using Cairn.MinioDrives.Formats;
using Cairn.MinioDrives.Objects;
using Cairn.MinioDrives.Storage;
using Xunit;
using static Cairn.UnitTests.MinioDrives.MinioSample;

namespace Cairn.UnitTests.MinioDrives;

/// <summary>Feeds mutations of real files to each reader, which may only succeed or throw <see cref="InvalidDataException"/>.</summary>
/// <remarks>CAIRN_FUZZ_ROUNDS sets the number of mutations of each file.</remarks>
[Trait("suite", "slow")]
public sealed class FormatFuzzTests : IDisposable
{
    private static readonly int Rounds =
        int.Parse(Environment.GetEnvironmentVariable("CAIRN_FUZZ_ROUNDS") ?? "200", CultureInfo.InvariantCulture);

    private static readonly KmsKey Key = KmsKey.TryParse(MasterKey)!;

    private readonly MinioSample _sample = new();
    private readonly Deployment _deployment;

    public FormatFuzzTests() => _deployment = new Deployment([_sample.At("d1"), _sample.At("d2"), _sample.At("d3")]);

    public void Dispose() => _sample.Dispose();

    /// <summary>The checksum is corrected after each mutation, so that the damage reaches the code behind it.</summary>
    [Fact]
    public void Metadata_with_a_correct_checksum_is_read_or_refused() => Assert.All(
        ["kms/headers", "s3/CRC32", "s3/one-part", "clear/SHA1", "clear/checksum.log"],
        key => Fuzz(File.ReadAllBytes(_sample.At($"d1/plain/{key}/xl.meta")), file =>
        {
            CorrectChecksum(file);
            foreach (VersionEntry entry in XlMeta.Parse(file))
            {
                StoredVersion version = Find("plain", key) with { Entry = entry };
                Assert.True(new DriveVersion("plain", key, version, Key).DescribeAsync(Token).IsCompletedSuccessfully);
                using Stream content = new ObjectContent(version, ObjectKey.Unseal(entry, "plain", key, Key)).Open();
                content.ReadByte();
            }
        }));

    [Fact]
    public void Deeply_nested_metadata_does_not_overflow_the_stack() => Assert.Throws<InvalidDataException>(
        () => XlMeta.Parse((byte[])[.. "XL2 1   "u8, 0x81, 0xA0, .. Enumerable.Repeat((byte)0x91, 300_000)]));

    [Theory]
    [InlineData("plain", "clear/gaps.log")]
    [InlineData("plain", "kms/gaps.log")]
    [InlineData("versions", "packages")]
    public void Compressed_or_encrypted_data_is_exact_or_refused(string bucket, string key)
    {
        StoredVersion whole = Find(bucket, key);
        VersionEntry lastPart = new() { Parts = [whole.Entry.Parts[^1]] };
        lastPart.Internal["compression"] = whole.Entry.Internal.GetValueOrDefault("compression", []);
        ObjectKey? objectKey = ObjectKey.Unseal(whole.Entry, bucket, key, Key);
        byte[] Decode(byte[] stored) => ReadAll(new ObjectContent(new StoredVersion(lastPart, _ => [stored]), objectKey).Open());
        byte[] original = ReadAll(new BlockStream(whole.ReadPart(lastPart.Parts[0])));
        byte[] expected = Decode(original);

        Fuzz(original, stored => Assert.True(expected.SequenceEqual(Decode(stored))));
    }

    [Fact]
    public void Bucket_settings_and_drive_formats_are_read_or_refused()
    {
        Fuzz(_deployment.FindDocument("buckets/locked/.metadata.bin")!, file => BucketMetadata.Parse("locked", file));
        string path = _sample.At("d1/.minio.sys/format.json");
        Fuzz(File.ReadAllBytes(path), file =>
        {
            File.WriteAllBytes(path, file);
            _sample.Open("d1");
        });
    }

    [Fact]
    public void Identities_are_read_or_refused() => Assert.All(
        ["users/bob/identity.json", "service-accounts/alice-limited/identity.json", "policies/read-plain/policy.json"],
        path =>
        {
            byte[] Decrypt(byte[] file) =>
                Key.DecryptFile(file, [new(".minio.sys", $".minio.sys/config/iam/{path}")]) ?? throw new InvalidDataException();
            byte[] encrypted = _deployment.FindDocument($"config/iam/{path}")!;
            byte[] plain = Decrypt(encrypted);
            Fuzz(encrypted, file => Assert.Equal(plain, Decrypt(file)));
            Fuzz(plain, file =>
            {
                IdentityExport export = new("root-password");
                export.Add(path, file);
                export.RemoveExpiredKeys(DateTimeOffset.MinValue);
                Assert.Equal(-1, export.ToFiles().Single().Value.AsSpan().IndexOf("\"sessionPolicy\":null"u8));
            });
        });

    [Fact]
    public void The_server_configuration_and_the_healing_tracker_are_read_or_refused()
    {
        byte[] encrypted = _deployment.FindDocument(ServerConfiguration.Key)!;
        byte[] legacy = [.. """{"version":"33","worm":"on","policy":{"opa":{"url":"a"}}}"""u8];
        byte[] current = Key.DecryptFile(encrypted, [new(".minio.sys", $".minio.sys/{ServerConfiguration.Key}")])!;
        Assert.All([legacy, current], original => Fuzz(original, file => ServerConfiguration.ListUsed(file)));
        Fuzz([0x82, 0xAB, .. "ItemsFailed"u8, 0, 0xA8, .. "Finished"u8, 0xC3], file => HealingTracker.IsComplete(file));
    }

    internal static void CorrectChecksum(byte[] xlMeta)
    {
        const int BlockAt = 13;
        int size = xlMeta.Length > BlockAt ? BinaryPrimitives.ReadInt32BigEndian(xlMeta.AsSpan(9)) : 0;
        if (size > 0 && size < xlMeta.Length - 17)
        {
            ulong checksum = XxHash64.HashToUInt64(xlMeta.AsSpan(BlockAt, size));
            BinaryPrimitives.WriteUInt32BigEndian(xlMeta.AsSpan(BlockAt + size + 1), (uint)checksum);
        }
    }

    internal static byte[] Mutate(byte[] original, Random random)
    {
        int at = random.Next(original.Length);
        return random.Next(8) switch
        {
            0 => original[..at],
            1 => [.. original[..at], .. original[random.Next(original.Length)..]],
            2 => [.. original[..at], 0xDD, 0x7F, 0xFF, 0xFF, 0xFF, .. original.Skip(at + 5)],
            3 or 4 => [.. original[..at], (byte)random.Next(256), .. original[(at + 1)..]],
            _ => [.. original[..at], (byte)(original[at] ^ (1 << random.Next(8))), .. original[(at + 1)..]],
        };
    }

    private static void Fuzz(byte[] original, Action<byte[]> read)
    {
        read(original);
        int refusals = 0;
        for (int seed = 0; seed < Rounds; seed++)
        {
            Exception? error = Record.Exception(() => read(Mutate(original, new Random(seed))));
            if (error is not (null or InvalidDataException))
            {
                Assert.Fail($"Seed {seed}: {error}");
            }

            refusals += error is null ? 0 : 1;
        }

        Assert.InRange(refusals, Rounds / 10, Rounds);
    }

    private static byte[] ReadAll(Stream stream)
    {
        using (stream)
        {
            using MemoryStream copy = new();
            stream.CopyTo(copy);
            return copy.ToArray();
        }
    }

    private StoredVersion Find(string bucket, string key) => _deployment.Sets[0].Read(bucket, key).Versions[0];
}
