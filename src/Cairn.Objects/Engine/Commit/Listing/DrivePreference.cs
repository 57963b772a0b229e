using System.IO.Hashing;
using System.Numerics;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>The order in which drives are asked to take part in a listing.</summary>
/// <remarks>
/// Responsive drives come first, and fast ones before slow ones. A hash of the request breaks ties. Different pages
/// therefore go to different drives, which spreads the load. A repeated page goes to the same drives, which have it
/// cached.
/// Only online drives are included, because a recovering drive does not know what it lacks.
/// </remarks>
internal static class DrivePreference
{
    public static DriveHandle[] Order(IReadOnlyList<DriveHandle> drives, ListRequest request)
    {
        ulong page = XxHash64.HashToUInt64(request.Prefix.Span) ^ XxHash64.HashToUInt64(request.From.Span) ^ request.Bucket.Value;
        int first = (int)(page % (uint)drives.Count);
        List<DriveHandle> online = new(drives.Count);
        for (int i = 0; i < drives.Count; i++)
        {
            DriveHandle drive = drives[(first + i) % drives.Count];
            if (drive.State == DriveState.Online)
            {
                online.Add(drive);
            }
        }

        return [.. online.OrderBy(drive => (drive.Timing.IsAside, drive.Timing.IsLate, SpeedClass(drive)))];
    }

    // The classes are powers of four, because smaller differences are noise.
    private static int SpeedClass(DriveHandle drive) =>
        BitOperations.Log2((uint)Math.Max(1, drive.Timing.HedgeDelayOf(DriveCall.Read).TotalSeconds * 1_000_000)) / 2;
}
