using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Reading;

/// <summary>Finds the buckets in which a drive holds objects, whether or not their records exist.</summary>
internal static class BucketScan
{
    /// <exception cref="Os.DriveIoException">The device failed, or a row is corrupt.</exception>
    public static IReadOnlyList<BucketId> Run(IDriveIndex index)
    {
        List<BucketId> buckets = [];
        byte[] space = [(byte)RegisterSpace.Objects];
        using IIndexCursor heads = index.OpenCursor(IndexFamily.Heads, space, KeyRange.Successor(space));
        bool hasRow = heads.MoveNext();
        while (hasRow)
        {
            byte[] key = heads.Key.ToArray();
            if (RegisterHead.Decode(key, heads.Value.ToArray()).Current is null)
            {
                hasRow = heads.MoveNext();
                continue;
            }

            buckets.Add(RegisterKey.FromEncoded(key).Bucket);
            hasRow = heads.Seek(KeyRange.Successor(key.AsSpan(0, RegisterKey.HeaderSize)));
        }

        return buckets;
    }
}
