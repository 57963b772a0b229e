using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Holds an open upload, and versions that no client touches after the code has begun to change.</summary>
/// <remarks>Purpose: only the mover can bring these to the new code, and it must change nothing else.</remarks>
internal sealed class Archive(StoreWorkload workload)
{
    public const string OpenKey = "open";

    private const string Bucket = "archive";
    private const int Versions = 3;

    private static readonly CustomerKey Secret = new(new byte[CustomerKey.Size]);

    private readonly World _world = workload.World;
    private readonly SimRandom _random = SimRandom.Named(workload.World.Seed, "archive");
    private readonly List<(string Key, PutReceipt Receipt, Content Content, CustomerKey? Secret)> _versions = [];
    private Func<Task>? _complete;

    public async Task FillAsync()
    {
        await DemandAsync(store => store.CreateBucketAsync(Bucket, CancellationToken.None));
        await DemandAsync(store => store.UpdateBucketAsync(
            Bucket, bucket => bucket with { Versioning = BucketVersioning.Enabled }, CancellationToken.None));
        for (int count = 0; count < Versions; count++)
        {
            PutRequest request = DrawRequest(_random.Pick(["old", "older"]));
            if (_random.Chance(0.25))
            {
                Func<Task> complete = await BeginUploadAsync(request, parts: 2);
                await complete();
                continue;
            }

            Content content = workload.Contents.Create(_random.Pick(workload.Sizes));
            using SimBody body = new(_world, _random, content, breaks: false);
            Keep(request, await DemandAsync(store => store.PutAsync(request, body, CancellationToken.None)), content);
        }

        if (_random.Chance(0.4))
        {
            _complete = await BeginUploadAsync(DrawRequest(OpenKey), parts: 1);
        }
    }

    /// <summary>Completes the upload that was left open, if there is one.</summary>
    public Task CompleteUploadAsync() => _complete?.Invoke() ?? Task.CompletedTask;

    /// <summary>Reads every version, and compares its bytes, ETag and date with those that were written.</summary>
    public Task CheckAsync() => workload.Store.CallAsync(CheckAsync);

    private async Task<bool> CheckAsync(ObjectStore store)
    {
        foreach ((string key, PutReceipt receipt, Content content, CustomerKey? secret) in _versions)
        {
            await using ObjectReader reader =
                Demand(await store.OpenAsync(Bucket, key, receipt.Version, CancellationToken.None));
            ObjectDescription seen = reader.Description;
            if ((seen.ETag, seen.LastModified, seen.Size) != (receipt.ETag, receipt.LastModified, receipt.Size)
                || ObjectEncryption.Open(seen.Encryption, secret) != ObjectError.None)
            {
                throw _world.Fail($"An archived version has changed: {receipt} became {seen}.");
            }

            await new ObjectComparison(_world, _random, workload.Contents)
                .CompareAsync(key, reader, content, 0, content.Bytes.Length);
        }

        return true;
    }

    private PutRequest DrawRequest(string key) => new()
    {
        Bucket = Bucket,
        Key = key,
        Encryption = _random.Chance(0.4) ? new EncryptionRequest(EncryptionKind.SseC) { CustomerKey = Secret } : null,
    };

    /// <returns>The function that completes the upload.</returns>
    private async Task<Func<Task>> BeginUploadAsync(PutRequest request, int parts)
    {
        UploadDescription upload =
            await DemandAsync(store => store.CreateUploadAsync(request, null, null, CancellationToken.None));
        List<Content> contents = [];
        List<CompletedPart> named = [];
        for (int number = 1; number <= parts; number++)
        {
            contents.Add(workload.Contents.Create(_random.Pick(workload.PartSizes)));
            using SimBody body = new(_world, _random, contents[^1], breaks: false);
            PartRequest part = new(Bucket, request.Key, upload.UploadId, number)
            {
                CustomerKey = request.Encryption?.CustomerKey,
            };
            ObjectPart stored = await DemandAsync(store => store.PutPartAsync(part, body, CancellationToken.None));
            named.Add(new CompletedPart(number, stored.ETag, null));
        }

        CompleteRequest complete =
            new() { Bucket = Bucket, Key = request.Key, UploadId = upload.UploadId, Parts = named };
        return async () => Keep(
            request,
            await DemandAsync(store => store.CompleteUploadAsync(complete, CancellationToken.None)),
            workload.Contents.Join(contents));
    }

    private void Keep(PutRequest request, PutReceipt receipt, Content content) =>
        _versions.Add((request.Key, receipt, content, request.Encryption?.CustomerKey));

    private async Task<T> DemandAsync<T>(Func<ObjectStore, ValueTask<ObjectResult<T>>> call) =>
        Demand(await workload.Store.CallAsync(call));

    private T Demand<T>(ObjectResult<T> result) => result.IsOk
        ? result.Value!
        : throw _world.Fail($"A request for the archive fails with {result.Error} although there is no fault.");
}
