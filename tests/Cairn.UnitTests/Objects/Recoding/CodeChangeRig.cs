using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Multipart;
using Cairn.Objects.Recoding;
using Cairn.Objects.Store;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Recoding;

/// <summary>A store whose code changes stage by stage at a test's command. Nothing is re-encoded by a scan.</summary>
/// <remarks>Clients use the fixture's first coordinator, and the recoder uses the other one.</remarks>
internal sealed class CodeChangeRig(StoreFixture fixture, CodeChoice next, BucketId bucket)
{
    public const string Bucket = StoreFixture.Bucket;

    public static CustomerKey Customer { get; } = new([.. Enumerable.Repeat((byte)7, CustomerKey.Size)]);

    public StoreFixture Fixture => fixture;

    public ObjectStore Store => fixture.Store;

    public BucketId BucketId => bucket;

    public StoreEngine Engine => EngineOf(fixture.OtherStore);

    public Recoder Recoder => new(Engine);

    /// <summary>The new code of the class STANDARD.</summary>
    public ErasureCode Code => Store.Layout.Standard;

    /// <summary>Runs a scenario in a store that is to change from one code to another, both written as k+m.</summary>
    public static void Run(string from, string to, Func<CodeChangeRig, Task> scenario, int seeds = 1)
    {
        CodeChoice first = Parse(from);
        CodeChoice next = Parse(to);
        for (ulong seed = 1; seed <= (ulong)seeds; seed++)
        {
            StoreLayout layout = LayoutPlanner.PlanFirst(ListDrives(first.Width), first);
            StoreFixture.RunWithSpares(RunAsync, seed, layout, next.Width);
        }

        async Task RunAsync(StoreFixture fixture)
        {
            BucketId bucket = (await fixture.Store.GetBucketAsync(Bucket, default)).Value!.Id;
            await scenario(new CodeChangeRig(fixture, next, bucket));
        }
    }

    public static EncryptionRequest? EncryptionOf(EncryptionKind? kind) => kind is { } known
        ? new EncryptionRequest(known) { CustomerKey = known == EncryptionKind.SseC ? Customer : null }
        : null;

    public static async Task<byte[]> ReadAsync(ObjectReader reader, long offset, long length)
    {
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        await reader.CopyToAsync(pipe.Writer, offset, length, default);
        await pipe.Writer.CompleteAsync();
        using MemoryStream bytes = new();
        await pipe.Reader.CopyToAsync(bytes);
        return bytes.ToArray();
    }

    /// <summary>
    /// Begins the change if necessary, and advances it to a stage, or to its end if the stage is null.
    /// </summary>
    public async Task AdvanceAsync(CodeChangeStage? stage = CodeChangeStage.Encoding)
    {
        if (Store.Layout.Progress.CodeEpoch == 0)
        {
            await fixture.TakeLayoutAsync(Widen(Store.Layout));
        }

        while (Store.Layout.CodeChange is { } change && change.Stage != stage)
        {
            StoreLayout done = CodeSteps.MarkDone(Store.Layout, Enumerable.Range(0, StoreLayout.PartitionCount));
            await fixture.TakeLayoutAsync(CodeSteps.Advance(LayoutSteps.RaiseFloor(done, change.Since)));
            if (Store.Layout.CodeChange?.Stage == CodeChangeStage.Joint)
            {
                await CopyRecordsAsync();
            }
        }
    }

    public RegisterKey KeyOf(string key) => RegisterNames.OfObject(bucket, key);

    public RegisterKey KeyOf(string key, string upload, int part) => RegisterNames.OfPart(bucket, key, upload, part);

    public async Task<RecodeVerdict> RecodeAsync(RegisterKey key, VersionId? slot = null) =>
        (await Recoder.RecodeAsync(key, slot ?? VersionId.Null, default)).Verdict;

    public Task<RecodeVerdict> RecodeAsync(string key, VersionId? slot = null) => RecodeAsync(KeyOf(key), slot);

    /// <summary>Returns the distinct codes of a value's pieces.</summary>
    public async Task<ErasureCode[]> ReadCodesAsync(RegisterKey key, VersionId? slot = null)
    {
        RegisterValue value = (await Engine.Quorum.ReadAsync(key, slot ?? VersionId.Null, false, default)).Value!.Slot!;
        return [.. Engine.PiecesOf(key, value.Body, value.Data).Select(piece => piece.Code).Distinct()];
    }

    public async Task<PutReceipt> PutAsync(string key, byte[] content, EncryptionKind? kind = null)
    {
        ObjectResult<PutReceipt> put = await Store.PutAsync(
            StoreFixture.Request(key) with { Encryption = EncryptionOf(kind) }, new TestBody(content), default);
        Assert.Equal(ObjectError.None, put.Error);
        return put.Value!;
    }

    public async Task<string> CreateUploadAsync(string key, EncryptionKind? kind = null) =>
        (await Store.CreateUploadAsync(
            StoreFixture.Request(key) with { Encryption = EncryptionOf(kind) }, null, null, default)).Value!.UploadId;

    public async Task<CompletedPart> PutPartAsync(
        string key, string upload, int number, IObjectBody body, EncryptionKind? kind = null)
    {
        PartRequest request = new(Bucket, key, upload, number) { CustomerKey = EncryptionOf(kind)?.CustomerKey };
        ObjectResult<ObjectPart> part = await Store.PutPartAsync(request, body, default);
        Assert.Equal(ObjectError.None, part.Error);
        return new CompletedPart(number, part.Value!.ETag, part.Value.Checksum);
    }

    public async Task<CompletedPart[]> PutPartsAsync(
        string key, string upload, byte[][] parts, EncryptionKind? kind = null)
    {
        CompletedPart[] completed = new CompletedPart[parts.Length];
        for (int index = 0; index < parts.Length; index++)
        {
            completed[index] = await PutPartAsync(key, upload, index + 1, new TestBody(parts[index]), kind);
        }

        return completed;
    }

    public async Task<ObjectReader> OpenAsync(string key, VersionId? version = null)
    {
        ObjectReader reader = (await Store.OpenAsync(Bucket, key, version, default)).Value!;
        ObjectEncryption? encryption = reader.Description.Encryption;
        Assert.Equal(ObjectError.None, ObjectEncryption.Open(encryption, EncryptionOf(encryption?.Kind)?.CustomerKey));
        return reader;
    }

    public async Task AssertContentAsync(string key, byte[] content, VersionId? version = null)
    {
        await using ObjectReader reader = await OpenAsync(key, version);
        byte[] read = await ReadAsync(reader, 0, reader.Description.Size);
        Assert.True(content.AsSpan().SequenceEqual(read), $"The content of {key} has changed.");
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_engine")]
    private static extern ref StoreEngine EngineOf(ObjectStore store);

    private static LayoutDrive[] ListDrives(int count) =>
        [.. Enumerable.Range(0, count).Select(index => new LayoutDrive(StoreFixture.IdOf(index), "node"))];

    private static CodeChoice Parse(string code)
    {
        int[] shards = [.. code.Split('+').Select(int.Parse)];
        return new CodeChoice(shards.Sum(), shards[1], WidthTable.ReducedParityFor(shards[1]));
    }

    private StoreLayout Widen(StoreLayout layout)
    {
        List<ushort> table = [];
        for (int partition = 0; partition < StoreLayout.PartitionCount; partition++)
        {
            table.AddRange(layout.DrivesOf(partition));
            table.AddRange(Enumerable.Range(layout.Width, next.Width - layout.Width).Select(drive => (ushort)drive));
        }

        return CodeSteps.Begin(layout, ListDrives(next.Width), next, [.. table], default);
    }

    private async Task CopyRecordsAsync()
    {
        RegisterHealer healer = new(Engine);
        foreach (RegisterSpace space in Enum.GetValues<RegisterSpace>().Where(space => space != RegisterSpace.Objects))
        {
            BucketId id = space is RegisterSpace.Uploads or RegisterSpace.Parts ? bucket : default;
            ListRequest request = new() { Space = space, Bucket = id, Limit = 1000 };
            foreach (ListRow row in (await fixture.Drives[0].Inner.ListAsync(request, default)).Value.Rows)
            {
                foreach (DriveHandle drive in Engine.Drives)
                {
                    await healer.HealRegisterAsync(RegisterKey.Of(space, id, row.Name.Span), drive, default);
                }
            }
        }
    }
}
