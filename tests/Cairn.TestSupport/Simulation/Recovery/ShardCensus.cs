using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>Counts the intact shards of each version directly on the disks, without asking any node.</summary>
/// <remarks>After a move, two disks can hold the same shard. Equal bytes therefore count once.</remarks>
internal sealed class ShardCensus
{
    private readonly SimDisk[] _disks;
    private readonly HashSet<(string ETag, DataPiece Piece)> _pieces = [];

    public ShardCensus(IEnumerable<SimDisk> disks)
    {
        _disks = [.. disks];
        foreach (EntryValue value in _disks.SelectMany(ReadValues).Where(value => value.Data.Count > 0))
        {
            VersionRecord record = VersionRecordCodec.Decode(value.Body.Span, value.Data, withParts: false);
            _pieces.Add((record.ETag.ToString(), record.Pieces.Single()));
        }
    }

    /// <summary>Lists the encodings of these bytes that an entry on any disk describes.</summary>
    public IEnumerable<DataPiece> FindPieces(Content content) =>
        _pieces.Where(found => found.ETag == content.ETag).Select(found => found.Piece);

    /// <summary>Whether k intact shards exist, including files that no index knows.</summary>
    public bool CanDecode(Content content) =>
        FindPieces(content).Any(piece => CountDistinct(_disks, piece) >= piece.Code.DataShards);

    /// <summary>Whether k drives have accepted a shard that is still intact.</summary>
    public bool IsStored(Content content) =>
        FindPieces(content).Any(piece => CountStored(piece) >= piece.Code.DataShards);

    /// <summary>Whether most drives have accepted an encoding that only rot has left with too few shards.</summary>
    public bool IsRotten(Content content) => FindPieces(content).Any(piece =>
    {
        int holders = _disks.SelectMany(ReadValues).Where(value => value.Data.Contains(piece.Id))
            .DistinctBy(value => value.ShardIndex).Count();
        int needed = piece.Code.DataShards;
        return 2 * holders > piece.Code.Total && holders >= needed && CountStored(piece) < needed;
    });

    /// <summary>Lists the disks that have no entry for these bytes.</summary>
    public IEnumerable<SimDisk> FindDisksWithout(Content content)
    {
        HashSet<DataId> data = [.. FindPieces(content).Select(piece => piece.Id)];
        return _disks.Where(disk => !ReadValues(disk).Any(value => data.Overlaps(value.Data)));
    }

    public bool HasAllShards(Content content) =>
        FindPieces(content).Any(piece => CountStored(piece) >= piece.Code.Total);

    public string Describe(Content content) => $"content {content.Id}: " + string.Join("; ", FindPieces(content).Select(
        piece => $"{piece.Id} needs {piece.Code.DataShards} and is on "
            + string.Join(", ", _disks.Where(disk => Holds(disk, piece.Id)).Select(disk => disk.Name))));

    private int CountStored(DataPiece piece) => CountDistinct(_disks.Where(disk => FindRow(disk, piece.Id) is not null), piece);

    // With one data shard, different positions can have the same bytes.
    private static int CountDistinct(IEnumerable<SimDisk> disks, DataPiece piece) => disks
        .Where(disk => Holds(disk, piece.Id))
        .DistinctBy(disk => piece.Code.DataShards == 1 ? disk.Name : Convert.ToBase64String(ReadShard(disk, piece.Id)))
        .Count();

    private static byte[] ReadShard(SimDisk disk, DataId data)
    {
        if (disk.Names.Find(ShardFiles.PathOf(data)) is not { Length: > ShardLayout.HeaderSize } file)
        {
            return FindRow(disk, data)!.Inline.ToArray();
        }

        byte[] bytes = new byte[file.Length - ShardLayout.HeaderSize];
        file.Read(ShardLayout.HeaderSize, bytes);
        return bytes;
    }

    // The shards of this workload fit into one chunk.
    private static bool Holds(SimDisk disk, DataId data)
    {
        if (disk.Names.Find(ShardFiles.PathOf(data)) is not { Length: > ShardLayout.HeaderSize } file)
        {
            return FindRow(disk, data) is { IsInline: true };
        }

        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        try
        {
            ShardLayout.CheckHeader(data, bytes);
            return ShardLayout.IsIntact(data, 0, bytes.AsSpan(ShardLayout.HeaderSize));
        }
        catch (DriveIoException)
        {
            return false;
        }
    }

    private static ShardRow? FindRow(SimDisk disk, DataId data) =>
        disk.Tables.Find(IndexFamily.Shards, ShardRow.Key(data)) is { } row && IsIntact(IndexFamily.Shards, row)
            ? ShardRow.Decode(row.Key, row.Value)
            : null;

    private static IEnumerable<EntryValue> ReadValues(SimDisk disk) =>
        ReadRows(disk, IndexFamily.Heads).SelectMany(row => RegisterHead.Decode(row.Key, row.Value).Entries)
            .Concat(ReadRows(disk, IndexFamily.Versions).Select(row => VersionRow.Decode(row.Key, row.Value)))
            .Select(entry => entry.Value);

    private static IEnumerable<IndexRow> ReadRows(SimDisk disk, IndexFamily family) =>
        disk.Tables.Table(family).Where(row => IsIntact(family, row)
            && (RegisterSpace)row.Key[0] is RegisterSpace.Objects or RegisterSpace.Fallbacks);

    private static bool IsIntact(IndexFamily family, IndexRow row) =>
        !row.IsRotten && RowSeal.IsIntact(family, row.Key, row.Value);
}
