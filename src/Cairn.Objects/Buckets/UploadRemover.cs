using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>Drops uploads that have ended, and parts whose upload has.</summary>
/// <remarks>
/// The upload goes first: from then on it has ended for everybody, and what a crash leaves of its parts is found by
/// their upload being gone. A request therefore need not wait for the parts. Dropping a part drops its data unless a version
/// refers to it.
/// </remarks>
internal sealed class UploadRemover(StoreEngine engine)
{
    /// <summary>Removals under way at once: enough to share fsyncs, few enough not to crowd out requests.</summary>
    private const int AtOnce = 32;

    /// <summary>Beyond this many uploads whose parts are dropped in the background, the requests wait for their own.</summary>
    private const int MaxUnawaited = 8;

    private int _unawaited;

    public static RegisterDraft Removal { get; } = new() { Slot = VersionId.Null, IsRemoval = true };

    /// <summary>Ends an upload that has become an object. What cannot be dropped now is dropped by the next start.</summary>
    /// <param name="upload">The upload.</param>
    /// <param name="awaitsParts">The caller waits until the parts are dropped too.</param>
    public async ValueTask EndAsync(HeldUpload upload, bool awaitsParts)
    {
        ObjectResult<RegisterValue> removed = await engine.Quorum.WriteAsync(upload.Register, Removal, CancellationToken.None);
        if (removed.Error == ObjectError.None)
        {
            await RemovePartsAsync(upload, awaitsParts);
        }
    }

    /// <summary>Drops the parts of an upload that has ended. What cannot be dropped now is dropped by the next start.</summary>
    /// <param name="upload">The upload.</param>
    /// <param name="awaitsParts">If false, the work may continue in the background.</param>
    public async ValueTask RemovePartsAsync(HeldUpload upload, bool awaitsParts)
    {
        if (Interlocked.Increment(ref _unawaited) > MaxUnawaited || awaitsParts || !engine.Background.Start(RunAsync))
        {
            Interlocked.Decrement(ref _unawaited);
            await RemoveAsync(CancellationToken.None);
        }

        ValueTask<ObjectError> RemoveAsync(CancellationToken cancellationToken) =>
            RemovePartsAsync(upload.Bucket, RegisterNames.UploadName(upload.Key, upload.UploadId), cancellationToken);

        async Task RunAsync(CancellationToken stopping)
        {
            try
            {
                await RemoveAsync(stopping);
            }
            finally
            {
                Interlocked.Decrement(ref _unawaited);
            }
        }
    }

    /// <param name="bucket">The bucket.</param>
    /// <param name="upload">The upload's name.</param>
    /// <param name="cancellationToken">Some may be left.</param>
    public ValueTask<ObjectError> RemovePartsAsync(
        BucketId bucket, ReadOnlyMemory<byte> upload, CancellationToken cancellationToken) =>
        RemoveRangeAsync(RegisterSpace.Parts, bucket, upload, cancellationToken);

    /// <summary>Drops every upload and part of a bucket that is closed.</summary>
    public async ValueTask<ObjectError> RemoveAllAsync(BucketId bucket, CancellationToken cancellationToken)
    {
        ObjectError error = await RemoveRangeAsync(RegisterSpace.Uploads, bucket, default, cancellationToken);
        return error != ObjectError.None
            ? error
            : await RemoveRangeAsync(RegisterSpace.Parts, bucket, default, cancellationToken);
    }

    // A prefix is the name of one upload, whose parts lie in its partition.
    private async ValueTask<ObjectError> RemoveRangeAsync(
        RegisterSpace space, BucketId bucket, ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken)
    {
        ListRequest request = new()
        {
            Space = space,
            Bucket = bucket,
            Prefix = prefix,
            Limit = ListLimits.WalkEntries,
        };
        int? partition = prefix.IsEmpty ? null : StoreLayout.PartitionOf(RegisterKey.Of(RegisterSpace.Uploads, bucket, prefix.Span));
        while (true)
        {
            ObjectResult<RegisterPage> rows = await engine.Quorum.ListAsync(request, partition, cancellationToken);
            if (rows.Error != ObjectError.None)
            {
                return rows.Error;
            }

            foreach (RegisterRow[] some in rows.Value!.Rows.Chunk(AtOnce))
            {
                ObjectError error = await RemoveRowsAsync(space, bucket, some, cancellationToken);
                if (error != ObjectError.None)
                {
                    return error;
                }
            }

            if (rows.Value.IsEnd)
            {
                return ObjectError.None;
            }

            request = request with { From = RegisterNames.After(rows.Value.Rows[^1].Name.Span) };
        }
    }

    private async ValueTask<ObjectError> RemoveRowsAsync(
        RegisterSpace space, BucketId bucket, RegisterRow[] rows, CancellationToken cancellationToken)
    {
        Task<ObjectResult<RegisterValue>>[] removals = new Task<ObjectResult<RegisterValue>>[rows.Length];
        for (int i = 0; i < rows.Length; i++)
        {
            RegisterKey register = RegisterKey.Of(space, bucket, rows[i].Name.Span);
            removals[i] = engine.Quorum.WriteAsync(register, Removal, cancellationToken).AsTask();
        }

        foreach (ObjectResult<RegisterValue> removed in await Task.WhenAll(removals))
        {
            if (removed.Error != ObjectError.None)
            {
                return removed.Error;
            }
        }

        return ObjectError.None;
    }
}
