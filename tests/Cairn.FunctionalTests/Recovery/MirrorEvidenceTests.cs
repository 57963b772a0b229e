using System.Security.Cryptography;
using Cairn.Cli.Mirror;
using Cairn.Cli.Remote;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Migration;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>A mirror notices an edit of a copy that keeps its size and metadata, and reads no unchanged copy.</summary>
public sealed class MirrorEvidenceTests(OldStore source) : IClassFixture<OldStore>, IAsyncLifetime
{
    private const int PartBytes = 5 << 20;
    private const string Kms = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
        + "<SSEAlgorithm>aws:kms</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>";

    private readonly string _bucket = $"mirrored-{Guid.NewGuid():N}";
    private SmallStore _target = null!;
    private S3Client _writer = null!;
    private S3Client _reader = null!;
    private bool _hidesChecksums;
    private int _downloads;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _target = await SmallStore.StartInMemoryAsync();
        _writer = new S3Client(_target.Options with { Endpoint = source.Server.Address });
        _reader = new S3Client(_target.Options with { Endpoint = source.Proxy });
        await _writer.CreateBucketAsync(_bucket, Token);
        await _target.Client.CreateBucketAsync(_bucket, Token);
        source.Handler = ForwardAsync;
    }

    public ValueTask DisposeAsync()
    {
        _writer.Dispose();
        _reader.Dispose();
        return _target.DisposeAsync();
    }

    // The checksum "none" stands for a source that reports none. A mirror uploads up to 8 MiB with a single PUT.
    [Theory]
    [InlineData(6 << 20, "CRC64NVME", false)]
    [InlineData(6 << 20, "CRC32", false)]
    [InlineData(6 << 20, "none", false)]
    [InlineData(11 << 20, "CRC64NVME", false)]
    [InlineData(11 << 20, "CRC64NVME", true)]
    [InlineData(11 << 20, "SHA256", false)]
    [InlineData(11 << 20, "CRC32", true)]
    [InlineData(11 << 20, "none", false)]
    [InlineData(11 << 20, "none", true)]
    [InlineData(8 << 20, "SHA256", true)]
    [InlineData(100, "SHA256", true)]
    [InlineData(100, "none", true)]
    [InlineData(0, "none", true)]
    public async Task An_edited_copy_is_replaced_and_an_unchanged_one_is_not_read(int sizeBytes, string checksum, bool hasKms)
    {
        if (hasKms)
        {
            await new RawS3(_target.Address, source.Server.Signer)
                .SendAsync(new RawRequest("PUT", $"/{_bucket}") { Query = "encryption" }.WithText(Kms));
        }

        _hidesChecksums = checksum == "none";
        byte[] content = RandomNumberGenerator.GetBytes(sizeBytes);
        await UploadAsync(_writer, content, _hidesChecksums ? [] : [new(S3Checksum.AlgorithmHeader, checksum)]);
        await MirrorAsync();

        Assert.Equal(hasKms, (await _target.Client.DescribeObjectAsync(_bucket, "key", Token))!.HasOpaqueETag);
        await CheckAsync(content);
    }

    [Fact]
    public async Task A_copy_of_an_earlier_release_stays_until_it_is_edited()
    {
        byte[] content = RandomNumberGenerator.GetBytes(PartBytes + 1);
        await UploadAsync(_writer, content, []);
        string eTag = (await _writer.DescribeObjectAsync(_bucket, "key", Token))!.ETag.Trim('"');
        await _target.Client.PutObjectAsync(_bucket, "key", content, [new("x-amz-meta-cairn-source-etag", eTag)], Token);

        await CheckAsync(content);
    }

    [Fact]
    public async Task An_unchanged_object_whose_ETag_only_looks_like_a_digest_is_not_read()
    {
        byte[] content = RandomNumberGenerator.GetBytes(100);
        S3Request import = new S3Request(HttpMethod.Put, _bucket, "key") { Body = content }.With("versionId", "null").WithHeaders(
        [
            new("x-minio-source-replication-request", "true"),
            new("x-minio-source-mtime", "2020-01-01T00:00:00Z"),
            new("x-minio-source-etag", new string('a', 32)),
        ]);
        using HttpResponseMessage response = await _writer.SendRequestAsync(import, Token);
        _hidesChecksums = true;
        await MirrorAsync();

        await CheckAsync(content);
    }

    private async Task CheckAsync(byte[] content)
    {
        Assert.Equal(0, await MirrorAsync());

        S3ObjectDescription copy = (await _target.Client.DescribeObjectAsync(_bucket, "key", Token))!;
        await UploadAsync(
            _target.Client, new byte[content.Length], [.. copy.Metadata.ToDictionary(one => $"x-amz-meta-{one.Key}", one => one.Value)]);
        await MirrorAsync();

        using S3Object found = await _target.Client.GetObjectAsync(_bucket, "key", range: null, Token);
        Assert.Equal(SHA256.HashData(content), await SHA256.HashDataAsync(found.Content, Token));
        Assert.Equal(0, await MirrorAsync());
    }

    private Task UploadAsync(S3Client client, byte[] content, KeyValuePair<string, string>[] headers)
    {
        IEnumerable<ReadOnlyMemory<byte>> parts = content.Chunk(PartBytes).Select(part => new ReadOnlyMemory<byte>(part));
        return new Transfer(client, _bucket).SendAsync("key", headers, content.Length, parts.ToAsyncEnumerable(), Token);
    }

    /// <returns>The number of requests that read the content of the source.</returns>
    private async Task<int> MirrorAsync()
    {
        _downloads = 0;
        using StringWriter output = new();
        using BucketMirror mirror = new(new S3Location(_reader, _bucket, ""), new(_target.Client, _bucket, ""), new(), output);
        Assert.True(await mirror.CompareAsync(Token) is [], output.ToString());
        return _downloads;
    }

    private Task ForwardAsync(HttpContext context)
    {
        if (context.Request.Method == "GET" && context.Request.Path == $"/{_bucket}/key")
        {
            Interlocked.Increment(ref _downloads);
        }

        return source.ForwardAsync(context, body =>
        {
            IHeaderDictionary headers = context.Response.Headers;
            string[] hidden = [.. headers.Keys.Where(name => _hidesChecksums && name.Contains("-checksum-", StringComparison.Ordinal))];
            Array.ForEach(hidden, name => headers.Remove(name));
            return body;
        });
    }
}
