using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Finds the rows of shards in a scan, and searches the packs for those whose location is lost.</summary>
/// <remarks>Concurrency: any number of readers. The first lookup in a lost range reads all packs.</remarks>
internal sealed class SalvageShardRows(IndexScan scan)
{
    // A table holds about this many locations, which take 100 MB here. The repair of an index has no such limit.
    private const int MaxPlaces = 1_500_000;

    private readonly Lazy<Dictionary<DataId, PackPlace>> _places = new(() => FindLostPlaces(scan));

    /// <returns>Null if there is no readable row. The shard may still have a file.</returns>
    public ShardRow? Find(DataId data)
    {
        try
        {
            ScannedRow row = scan.Find(IndexFamily.Shards, ShardRow.Key(data));
            byte[]? value = scan.Packs.Resolve(row.Key, row.Value);
            if (value is null && row.Doubt != RowDoubt.None && _places.Value.TryGetValue(data, out PackPlace place))
            {
                value = scan.Packs.Resolve(row.Key, place.Encode());
            }

            return value is null ? null : ShardRow.Decode(row.Key, value);
        }
        catch (DriveIoException)
        {
            return null;
        }
    }

    private static Dictionary<DataId, PackPlace> FindLostPlaces(IndexScan scan)
    {
        // A scan knows only the lost ranges that it has met.
        _ = scan.Read(IndexFamily.Shards).LongCount();
        Dictionary<DataId, PackPlace> places = [];
        foreach ((byte[] key, PackPlace place, _) in scan.Packs.ListEntries().Where(_ => places.Count < MaxPlaces))
        {
            if (scan.Lost.Contains(IndexFamily.Shards, key))
            {
                places[DataId.Read(key)] = place;
            }
        }

        return places;
    }
}
