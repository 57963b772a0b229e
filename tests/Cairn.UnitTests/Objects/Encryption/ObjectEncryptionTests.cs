using System.IO.Pipelines;
using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Encryption;

/// <remarks>
/// Method: objects are encrypted in each way there is, and read back whole and in parts; the disks are searched for their text. Then keys
/// are taken away or exchanged.
/// </remarks>
public sealed class ObjectEncryptionTests
{
    private const string Bucket = StoreFixture.Bucket;

    private static readonly CustomerKey Customer = new(Enumerable.Repeat((byte)7, CustomerKey.Size).ToArray());
    private static readonly CustomerKey Other = new(Enumerable.Repeat((byte)8, CustomerKey.Size).ToArray());

    private static readonly EncryptionRequest SseS3 = new(EncryptionKind.SseS3);
    private static readonly EncryptionRequest SseC = new(EncryptionKind.SseC) { CustomerKey = Customer };

    private static readonly EncryptionRequest SseKms =
        new(EncryptionKind.SseKms) { MasterKey = "second", Context = "eyJhIjoiYiJ9" };

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5_000)]
    [InlineData(SealedSizes.Content)]
    [InlineData(1_000_000)]
    [InlineData(8 * SealedSizes.Content)]
    [InlineData(3_000_000)]
    public void Any_size_comes_back_and_is_nowhere_on_the_disks(int size) => StoreFixture.Run(
        async fixture =>
        {
            byte[] text = "a text that everybody knows "u8.ToArray();
            byte[] content = [.. Enumerable.Range(0, size).Select(index => text[index % text.Length])];
            foreach (EncryptionRequest request in new[] { SseS3, SseKms, SseC })
            {
                PutReceipt put = await PutAsync(fixture, "a", content, request);
                Assert.Equal((size, request.Kind), (put.Size, put.Encryption!.Kind));
                Assert.Equal(request.Kind == EncryptionKind.SseS3, put.ETag == StoreFixture.ETagOf(content));
                Assert.Equal(size, (await fixture.DescribeAsync("a")).Size);
                Assert.Equal(content, await ReadAsync(fixture, "a", 0, size, request.CustomerKey));
                await fixture.SettleAsync();
                Assert.False(size >= text.Length && fixture.Holds(text));
            }

            await PutAsync(fixture, "plain", content, null);
            Assert.Equal(size >= text.Length, fixture.Holds(text));
        },
        seeds: 1);

    [Fact]
    public void Any_range_of_parts_comes_back_and_sizes_are_those_of_the_content() => StoreFixture.Run(
        async fixture =>
        {
            SimRandom random = new(3);
            foreach (EncryptionRequest request in new[] { SseS3, SseC })
            {
                int[] sizes = [SealedSizes.Content, 200, 1_500_000, 1 + random.Next(100_000)];
                ObjectResult<UploadDescription> upload = await fixture.Store.CreateUploadAsync(
                    StoreFixture.Request("a") with { Encryption = request }, null, null, default);
                string id = upload.Value!.UploadId;
                List<CompletedPart> parts = [];
                byte[] whole = [];
                for (int index = 0; index < sizes.Length; index++)
                {
                    byte[] bytes = StoreFixture.Bytes(sizes[index], index + 1);
                    await PutPartAsync(fixture, id, index + 3, StoreFixture.Bytes(sizes[index], 9), request.CustomerKey);
                    parts.Add(await PutPartAsync(fixture, id, index + 3, bytes, request.CustomerKey));
                    whole = [.. whole, .. bytes];
                }

                PartPage listed = (await fixture.Store.ListPartsAsync(Bucket, "a", id, 0, 10, default)).Value!;
                Assert.Equal(sizes, listed.Parts.Select(part => (int)part.Size));
                Assert.Equal(whole.Length, (await fixture.CompleteAsync("a", id, parts)).Value!.Size);
                Assert.Equal(whole, await ReadAsync(fixture, "a", 0, whole.Length, request.CustomerKey));
                for (int round = 0; round < 40; round++)
                {
                    int offset = random.Next(whole.Length);
                    int length = 1 + random.Next(Math.Min(200_000, whole.Length - offset));
                    Assert.Equal(whole[offset..(offset + length)], await ReadAsync(fixture, "a", offset, length, request.CustomerKey));
                }
            }
        },
        seeds: 1);

    [Fact]
    public void Without_its_key_nothing_is_read_and_nothing_written() => StoreFixture.Run(async fixture =>
    {
        await PutAsync(fixture, "plain", [1], null);
        await PutAsync(fixture, "kms", [1, 2], SseKms);
        await PutAsync(fixture, "c", [1, 2, 3], SseC);
        Assert.Equal(ObjectError.CustomerKeyRequired, await OpenAsync(fixture, "c", null));
        Assert.Equal(ObjectError.CustomerKeyWrong, await OpenAsync(fixture, "c", Other));
        Assert.Equal(ObjectError.CustomerKeyNotUsed, await OpenAsync(fixture, "kms", Customer));
        Assert.Equal(ObjectError.CustomerKeyNotUsed, await OpenAsync(fixture, "plain", Customer));
        await using (ObjectReader locked = (await fixture.Store.OpenAsync(StoreFixture.Bucket, "kms", null, default)).Value!)
        {
            await Assert.ThrowsAsync<InvalidOperationException>(
                async () => await locked.CopyToAsync(new Pipe().Writer, 0, 2, CancellationToken.None));
        }

        Assert.Equal(ObjectError.UnknownMasterKey, await TryPutAsync(fixture, SseKms with { MasterKey = "third" }));

        fixture.MasterKeys.Names.Clear();
        Assert.Equal(ObjectError.MasterKeyMissing, await OpenAsync(fixture, "kms", null));
        Assert.Equal(ObjectError.NoMasterKey, await TryPutAsync(fixture, SseS3));
        ObjectDescription described = await fixture.DescribeAsync("kms");
        Assert.Equal((2, "second"), (described.Size, described.Encryption!.MasterKey));
        Assert.Equal([1], await fixture.ReadAsync("plain"));
        Assert.Equal([1, 2, 3], await ReadAsync(fixture, "c", 0, 3, Customer));
        Assert.Equal("NoSuchKey", await fixture.ReadTextAsync("refused"));
    });

    [Fact]
    public void A_data_key_opens_nothing_elsewhere() => StoreFixture.Run(fixture =>
    {
        byte[] dataKey = new byte[DataKey.Size];
        byte[] box = Customer.Wrap("a", dataKey, fixture.Environment.Entropy);
        Assert.Equal(dataKey, Customer.Unwrap("a", box));
        Assert.Null(Customer.Unwrap("b", box));
        Assert.Null(Other.Unwrap("a", box));
        Assert.Null(Customer.Unwrap("a", box.AsSpan(1)));
        Assert.DoesNotContain("7", Customer.ToString(), StringComparison.Ordinal);
        return Task.CompletedTask;
    });

    // Versions of one key lie alike on the disks, so that each forged shard is in its right place.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Files_of_other_data_are_refused_where_data_is_encrypted(bool isEncrypted) => StoreFixture.Run(async fixture =>
    {
        byte[] first = StoreFixture.Bytes(1_000_000, 1);
        await fixture.SetVersioningAsync(BucketVersioning.Enabled);
        await PutAsync(fixture, "a", first, isEncrypted ? SseS3 : null);
        await PutAsync(fixture, "a", StoreFixture.Bytes(first.Length, 2), isEncrypted ? SseS3 : null);
        await fixture.SettleAsync();
        fixture.ForgeNewestShards();
        Task<byte[]> reading = ReadAsync(fixture, "a", 0, first.Length, null);
        if (isEncrypted)
        {
            DataUnavailableException refusal = await Assert.ThrowsAsync<DataUnavailableException>(() => reading);
            Assert.Contains("cannot be decrypted", refusal.Message, StringComparison.Ordinal);
        }
        else
        {
            Assert.Equal(first, await reading);
        }
    });

    [Fact]
    public void A_copy_is_encrypted_as_asked_and_else_as_its_source() => StoreFixture.Run(async fixture =>
    {
        byte[] content = StoreFixture.Bytes(300_000);
        await PutAsync(fixture, "c", content, SseC);
        Assert.Equal(ObjectError.CustomerKeyRequired, (await CopyAsync(fixture, "c", "b", null)).Error);
        Assert.Equal(EncryptionKind.SseS3, (await CopyAsync(fixture, "c", "b", null, Customer)).Value!.Encryption!.Kind);
        Assert.Equal(content, await ReadAsync(fixture, "b", 0, content.Length, null));
        Assert.Equal(EncryptionKind.SseKms, (await CopyAsync(fixture, "b", "d", SseKms)).Value!.Encryption!.Kind);
        Assert.Equal("second", (await CopyAsync(fixture, "d", "e", null)).Value!.Encryption!.MasterKey);
        Assert.Equal(content, await ReadAsync(fixture, "e", 0, content.Length, null));
    });

    [Fact]
    public void A_copy_onto_itself_moves_bytes_only_for_another_encryption() => StoreFixture.Run(async fixture =>
    {
        byte[] content = StoreFixture.Bytes(300_000);
        await PutAsync(fixture, "a", content, SseS3);
        int data = fixture.CountData();
        Assert.Equal(EncryptionKind.SseS3, (await CopyAsync(fixture, "a", "a", null)).Value!.Encryption!.Kind);
        Assert.Equal(content, await ReadAsync(fixture, "a", 0, content.Length, null));
        Assert.Equal(data, fixture.CountData());
        PutReceipt changed = (await CopyAsync(fixture, "a", "a", SseC)).Value!;
        Assert.NotEqual(StoreFixture.ETagOf(content), changed.ETag);
        Assert.Equal(ObjectError.CustomerKeyRequired, await OpenAsync(fixture, "a", null));
        Assert.Equal(changed.ETag, (await CopyAsync(fixture, "a", "a", SseC, Customer)).Value!.ETag);
        Assert.Equal(content, await ReadAsync(fixture, "a", 0, content.Length, Customer));
    });

    [Fact]
    public void Nothing_is_encrypted_while_a_node_does_not_know_it()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async fixture =>
            {
                nodes!.Versions = node => node == "node2" ? ProtocolRange.WithLocks : ProtocolRange.WithEncryption;
                Assert.Equal(ObjectError.NodesOutdated, await TryPutAsync(fixture, SseS3));
                Assert.Equal(ObjectError.NodesOutdated, await TryPutAsync(fixture, SseC));
                Assert.Equal(
                    "node2 runs an older version: update it first.", await fixture.Store.RequireAsync(StoreFeature.Encryption, default));
                nodes.Versions = _ => ProtocolRange.WithEncryption;
                Assert.Equal(ObjectError.UnknownMasterKey, await TryPutAsync(fixture, SseKms with { MasterKey = "third" }));
                Assert.NotEqual(ProtocolRange.WithEncryption, nodes.Layout.LeastVersion);
                Assert.Equal(ObjectError.None, await TryPutAsync(fixture, SseS3));
                Assert.Equal(ProtocolRange.WithEncryption, nodes.Layout.LeastVersion);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }

    private static async Task<PutReceipt> PutAsync(StoreFixture fixture, string key, byte[] content, EncryptionRequest? request)
    {
        ObjectResult<PutReceipt> put = await fixture.Store.PutAsync(
            StoreFixture.Request(key) with { Encryption = request }, new TestBody(content, runSize: 70_000), default);
        Assert.Equal(ObjectError.None, put.Error);
        return put.Value!;
    }

    private static async Task<ObjectError> TryPutAsync(StoreFixture fixture, EncryptionRequest request) =>
        (await fixture.Store.PutAsync(
            StoreFixture.Request("refused") with { Encryption = request }, new TestBody(Encoding.UTF8.GetBytes("text")), default)).Error;

    private static async Task<CompletedPart> PutPartAsync(
        StoreFixture fixture, string upload, int number, byte[] bytes, CustomerKey? key)
    {
        ObjectResult<ObjectPart> part = await fixture.Store.PutPartAsync(
            new PartRequest(Bucket, "a", upload, number) { CustomerKey = key }, new TestBody(bytes), default);
        Assert.Equal((ObjectError.None, bytes.Length), (part.Error, part.Value!.Size));
        return new CompletedPart(number, part.Value.ETag, null);
    }

    private static async Task<ObjectResult<PutReceipt>> CopyAsync(
        StoreFixture fixture, string source, string target, EncryptionRequest? request, CustomerKey? key = null) =>
        await fixture.Store.CopyAsync(
            new CopyRequest
            {
                SourceBucket = Bucket,
                SourceKey = source,
                SourceCustomerKey = key,
                Destination = StoreFixture.Request(target) with { Encryption = request },
            },
            default);

    private static async Task<ObjectError> OpenAsync(StoreFixture fixture, string key, CustomerKey? customerKey) =>
        ObjectEncryption.Open((await fixture.DescribeAsync(key)).Encryption, customerKey);

    private static async Task<byte[]> ReadAsync(StoreFixture fixture, string key, long offset, long length, CustomerKey? customerKey)
    {
        ObjectResult<ObjectReader> opened = await fixture.Store.OpenAsync(Bucket, key, null, default);
        await using ObjectReader reader = opened.Value!;
        Assert.Equal(ObjectError.None, ObjectEncryption.Open(reader.Description.Encryption, customerKey));
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        await reader.CopyToAsync(pipe.Writer, offset, length, default);
        await pipe.Writer.CompleteAsync();
        using MemoryStream bytes = new();
        await pipe.Reader.CopyToAsync(bytes);
        return bytes.ToArray();
    }
}
