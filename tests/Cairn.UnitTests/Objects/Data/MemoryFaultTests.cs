using System.Runtime.InteropServices;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Data;

/// <summary>Whatever happens to memory during a write, the write stores exactly its bytes or fails.</summary>
public sealed class MemoryFaultTests
{
    private const string Bucket = StoreFixture.Bucket;
    private const int Inline = 1_000;
    private const int OneBatch = 300_000;
    private const int ThreeBatches = 1_200_000;

    private static readonly EncryptionRequest Encrypted = new(EncryptionKind.SseS3);

    public enum Write
    {
        Put,
        EncryptedPut,
        Part,
        Copy,
    }

    [Theory]
    [InlineData(Write.Put, false)]
    [InlineData(Write.Put, true)]
    [InlineData(Write.EncryptedPut, false)]
    [InlineData(Write.Part, false)]
    [InlineData(Write.Copy, false)]
    [InlineData(Write.Copy, true)]
    public void A_fault_at_any_rent_leaves_the_exact_bytes_or_nothing(Write write, bool isCancellation) => Run(async fixture =>
    {
        byte[] content = StoreFixture.Bytes(ThreeBatches);
        await PutSourceAsync(fixture, content);
        int failures = 0;
        bool hasStruck = true;
        for (int rent = 0; hasStruck; rent++)
        {
            Func<bool> struck = fixture.World.Memory.StrikeAt(rent, isCancellation);
            bool isStored = await fixture.World.Memory.RunRequestAsync(token => TryWriteAsync(fixture, write, content, token));
            fixture.World.Memory.Stop();
            hasStruck = struck();
            failures += isStored ? 0 : 1;
            if (isStored)
            {
                byte[] stored = await fixture.ReadAsync("key");
                Assert.True(content.AsSpan().SequenceEqual(stored), $"Wrong bytes after a fault at rent {rent}.");
                await fixture.DeleteAsync("key");
            }

            Assert.Equal("NoSuchKey", await fixture.ReadTextAsync("key"));
            await fixture.SettleAsync();
        }

        Assert.NotEqual(0, failures);
    });

    [Theory]
    [InlineData(Write.Put, Inline)]
    [InlineData(Write.Put, OneBatch)]
    [InlineData(Write.Put, ThreeBatches)]
    [InlineData(Write.EncryptedPut, Inline)]
    [InlineData(Write.EncryptedPut, ThreeBatches)]
    [InlineData(Write.Part, ThreeBatches)]
    public void A_buffer_that_is_overwritten_after_hashing_fails_the_write(Write write, int size) => Run(async fixture =>
    {
        OverwrittenBody body = new(new TestBody(StoreFixture.Bytes(size)));
        await Assert.ThrowsAsync<BufferCorruptedException>(() => WriteAsync(fixture, write, body, TestContext.Current.CancellationToken));
        await ExpectNothingStoredAsync(fixture, shardFiles: 0);
    });

    /// <summary>The drive gets other bytes although the sender's buffer stays right, as when a frame is overwritten.</summary>
    [Theory]
    [InlineData(Write.Put, 0)]
    [InlineData(Write.Put, 3)]
    [InlineData(Write.EncryptedPut, 1)]
    [InlineData(Write.Part, 2)]
    [InlineData(Write.Copy, 0)]
    public void A_shard_that_changes_on_its_way_to_one_drive_fails_the_write(Write write, int drive) => Run(async fixture =>
    {
        byte[] content = StoreFixture.Bytes(OneBatch);
        await PutSourceAsync(fixture, content);
        fixture.Drives[drive].AltersShards = true;
        await Assert.ThrowsAsync<BufferCorruptedException>(
            () => WriteAsync(fixture, write, new TestBody(content), TestContext.Current.CancellationToken));
        await ExpectNothingStoredAsync(fixture, shardFiles: 1);
    });

    private static void Run(Func<StoreFixture, Task> scenario) => StoreFixture.Run(scenario, seeds: 1);

    private static async Task PutSourceAsync(StoreFixture fixture, byte[] content) =>
        Assert.True((await fixture.Store.PutAsync(StoreFixture.Request("source"), new TestBody(content), default)).IsOk);

    private static async Task ExpectNothingStoredAsync(StoreFixture fixture, int shardFiles)
    {
        await fixture.SettleAsync();
        Assert.Equal("NoSuchKey", await fixture.ReadTextAsync("key"));
        Assert.Equal(shardFiles, fixture.CountShardFiles());
    }

    private static async Task<bool> TryWriteAsync(StoreFixture fixture, Write write, byte[] content, CancellationToken token)
    {
        try
        {
            return await WriteAsync(fixture, write, new TestBody(content), token);
        }
        catch (Exception failure) when (failure is OperationCanceledException || SimMemory.IsInjected(failure))
        {
            return false;
        }
    }

    private static async Task<bool> WriteAsync(StoreFixture fixture, Write write, IObjectBody body, CancellationToken token)
    {
        PutRequest request = StoreFixture.Request("key") with { Encryption = write == Write.EncryptedPut ? Encrypted : null };
        if (write == Write.Copy)
        {
            CopyRequest copy = new() { SourceBucket = Bucket, SourceKey = "source", Destination = request };
            return (await fixture.Store.CopyAsync(copy, token)).IsOk;
        }

        if (write != Write.Part)
        {
            return (await fixture.Store.PutAsync(request, body, token)).IsOk;
        }

        string upload = await fixture.CreateUploadAsync("key");
        ObjectResult<ObjectPart> part = await fixture.Store.PutPartAsync(Bucket, "key", upload, 1, body, token);
        return part.IsOk && (await fixture.CompleteAsync("key", upload, new CompletedPart(1, part.Value!.ETag, null))).IsOk;
    }

    /// <summary>Changes one bit of the store's buffer as soon as it is hashed, as a second owner of the buffer would.</summary>
    private sealed class OverwrittenBody(IObjectBody inner) : IObjectBody
    {
        private bool _isOverwritten;

        public long? Length => inner.Length;

        public ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken) =>
            inner.ReadAsync(destination, cancellationToken);

        public async ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
        {
            await inner.HashAsync(bytes);
            if (!_isOverwritten)
            {
                _isOverwritten = true;
                MemoryMarshal.AsMemory(bytes).Span[^1] ^= 1;
            }
        }

        public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken) => inner.FinishAsync(cancellationToken);
    }
}
