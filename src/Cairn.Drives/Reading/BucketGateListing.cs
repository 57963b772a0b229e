using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Reading;

/// <summary>Lists the latest gate request for each bucket from a drive's index.</summary>
internal static class BucketGateListing
{
    public static IReadOnlyList<BucketGate> Run(IDriveIndex index, BucketId? after, int limit)
    {
        List<BucketGate> gates = [];
        using IIndexCursor cursor = index.OpenCursor(
            IndexFamily.System, after is { } bucket ? [.. SystemRow.GateKey(bucket), 0] : SystemRow.GateLower, SystemRow.GateUpper);
        while (gates.Count < limit && cursor.MoveNext())
        {
            gates.Add(SystemRow.DecodeGate(cursor.Key, cursor.Value.ToArray()));
        }

        return gates;
    }
}
