using Cairn.Drives.Local;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Healing;

/// <summary>Gives new records to the buckets whose records the only drive has lost, so that their objects can be read.</summary>
/// <remarks>
/// The name and the owner are unknown, so the bucket is named after its ID and belongs to the store's own account. It
/// has versioning, so that no write destroys one of its objects.
/// </remarks>
internal static class RecoveredBuckets
{
    public const string Prefix = "recovered-";

    /// <returns>False if the drive failed. The call can be repeated.</returns>
    public static async Task<bool> TryCreateAsync(StoreEngine engine, LocalDrive drive, CancellationToken cancellationToken)
    {
        // The objects are found first, so that a bucket that is created meanwhile is among the known ones.
        if (await drive.ListUsedBucketsAsync(cancellationToken) is not { IsOk: true, Value: var used }
            || await new BucketWalk(engine).TryListAsync(cancellationToken) is not { } known)
        {
            return false;
        }

        foreach (BucketId id in used.Where(id => !known.Any(bucket => bucket.Id == id)))
        {
            BucketRecord record = new() { Id = id, State = BucketState.Live, Versioning = BucketVersioning.Enabled };
            RegisterDraft draft = new() { Slot = VersionId.Null, Body = BucketRecordCodec.Encode(record) };
            if (!(await engine.Quorum.WriteAsync(RegisterNames.OfBucket($"{Prefix}{id.Value:x16}"), draft, cancellationToken)).IsOk)
            {
                return false;
            }
        }

        return true;
    }
}
