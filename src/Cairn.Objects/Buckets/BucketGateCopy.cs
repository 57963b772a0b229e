using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>Brings a drive the orders about buckets that others have carried out.</summary>
/// <remarks>
/// Purpose: a bucket that was deleted stays closed on a write quorum of each partition's drives for ever, since a writer that
/// stood still may come back at any time. A drive that takes another one's place has to be closed as well, or after a few such
/// changes a write quorum would take values into a bucket that is gone.
/// A drive keeps the last order of all, whatever the order in which they come: to bring one twice, or late, does no harm.
/// </remarks>
internal static class BucketGateCopy
{
    private const int PageSize = 10_000;

    // The drive makes those durable together that come together.
    private const int Concurrency = 256;

    /// <summary>All orders that a drive tells of; a fault when it does not tell all.</summary>
    public static async ValueTask<DriveResult<Dictionary<BucketId, BucketGate>>> ListAsync(DriveHandle drive)
    {
        Dictionary<BucketId, BucketGate> gates = [];
        BucketId? after = null;
        while (true)
        {
            DriveResult<IReadOnlyList<BucketGate>> page = await drive.ListBucketGatesAsync(after, PageSize);
            if (!page.IsOk)
            {
                return page.Fault;
            }

            if (page.Value.Count == 0)
            {
                return gates;
            }

            foreach (BucketGate gate in page.Value)
            {
                gates[gate.Bucket] = gate;
            }

            after = page.Value[^1].Bucket;
        }
    }

    /// <returns>Whether the drive has carried out all orders that every one of the sources has told of.</returns>
    public static async ValueTask<bool> TryBringAsync(IEnumerable<DriveHandle> sources, DriveHandle target)
    {
        DriveResult<Dictionary<BucketId, BucketGate>> known = await ListAsync(target);
        if (!known.IsOk)
        {
            return false;
        }

        foreach (DriveHandle source in sources)
        {
            DriveResult<Dictionary<BucketId, BucketGate>> told = await ListAsync(source);
            if (!told.IsOk)
            {
                return false;
            }

            BucketGate[] missing =
            [
                .. told.Value.Values.Where(gate => !known.Value.TryGetValue(gate.Bucket, out BucketGate own) || own.IsBefore(gate)),
            ];
            foreach (BucketGate[] group in missing.Chunk(Concurrency))
            {
                DriveFault[] faults = await Task.WhenAll(group.Select(gate => target.SetBucketGateAsync(gate).AsTask()));
                if (!faults.All(fault => fault is DriveFault.None or DriveFault.Superseded))
                {
                    return false;
                }

                Array.ForEach(group, gate => known.Value[gate.Bucket] = gate);
            }
        }

        return true;
    }
}
