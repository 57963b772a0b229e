using System.Security.Cryptography;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>Reads and mixes up the shards on simulated disks. Close the drives first, because they cache heads.</summary>
internal static class DiskShards
{
    private static readonly IndexFamily[] Families = [IndexFamily.Heads, IndexFamily.Versions, IndexFamily.Shards];

    /// <summary>Leaves the disk as release 0.4.0 would have written it.</summary>
    public static void DropProofs(SimDisk disk)
    {
        Change(IndexFamily.Shards, row => (ShardRow.Decode(row.Key, row.Value) with { Proof = null }).Encode(row.Key));
        Change(IndexFamily.Versions, row => VersionRow.Encode(row.Key, Strip(VersionRow.Decode(row.Key, row.Value))));
        Change(IndexFamily.Heads, row =>
        {
            RegisterHead head = RegisterHead.Decode(row.Key, row.Value);
            return (head with { Entries = [.. head.Entries.Select(Strip)] }).Encode(row.Key);
        });
        foreach ((DataId data, SimInode file) in FindFiles(disk))
        {
            byte[] header = new byte[ShardLayout.HeaderSize];
            ShardLayout.WriteHeader(data, header);
            file.Write(0, header);
        }

        static StoredEntry Strip(StoredEntry entry) => entry with { Proofs = default };

        void Change(IndexFamily family, Func<IndexRow, byte[]> change) =>
            disk.Tables.Apply([.. disk.Tables.Table(family).Select(row => new IndexChange(family, row.Key, change(row), false))]);
    }

    /// <summary>Makes the rows of all shards forget their entries, like those of retained shards.</summary>
    public static void DropReferrers(SimDisk disk) => disk.Tables.Apply(
    [
        .. from row in disk.Tables.Table(IndexFamily.Shards)
           let shard = ShardRow.Decode(row.Key, row.Value) with { Referrers = [] }
           select new IndexChange(IndexFamily.Shards, row.Key, shard.Encode(row.Key), false),
    ]);

    /// <summary>Copies the shard files and the inline shards, as a copy of a neighbor's files and packs does.</summary>
    public static void Copy(SimDisk from, SimDisk to)
    {
        CopyFiles(from, to, 0, int.MaxValue);
        to.Tables.Apply(from.Tables.Table(IndexFamily.Shards)
            .Where(row => !ShardRow.IsOfFile(row.Value))
            .Select(row => new IndexChange(IndexFamily.Shards, row.Key, row.Value, false)));
    }

    /// <summary>Copies one range of every shard file.</summary>
    public static void CopyFiles(SimDisk from, SimDisk to, int offset, int length)
    {
        Dictionary<DataId, SimInode> targets = FindFiles(to);
        foreach ((DataId data, SimInode file) in FindFiles(from).Where(file => file.Value.Length > offset))
        {
            targets[data].Write(offset, ReadAll(file).AsSpan(offset, Math.Min(length, file.Length - offset)));
        }
    }

    /// <summary>Exchanges all registers and shards, as if each drive had been restored from a time at the other's position.</summary>
    public static void Swap(SimDisk first, SimDisk second)
    {
        foreach (IndexFamily family in Families)
        {
            IndexChange[] ofFirst = ListRows(first, family);
            first.Tables.Apply(ListRows(second, family));
            second.Tables.Apply(ofFirst);
        }

        Dictionary<DataId, byte[]> files = FindFiles(first).ToDictionary(file => file.Key, file => ReadAll(file.Value));
        CopyFiles(second, first, 0, int.MaxValue);
        foreach ((DataId data, SimInode file) in FindFiles(second))
        {
            file.Write(0, files[data]);
        }

        static IndexChange[] ListRows(SimDisk disk, IndexFamily family) =>
            [.. disk.Tables.Table(family).Select(row => new IndexChange(family, row.Key, row.Value, false))];
    }

    /// <summary>Describes the bytes of all shards on these disks, without their headers and proofs.</summary>
    public static List<string> Describe(IEnumerable<SimDisk> disks) =>
    [
        .. from disk in disks
           let files = FindFiles(disk)
           from row in disk.Tables.Table(IndexFamily.Shards)
           let data = DataId.Read(row.Key)
           let shard = ShardRow.Decode(row.Key, row.Value)
           let bytes = shard.IsInline ? shard.Inline.ToArray() : ReadAll(files[data])[ShardLayout.HeaderSize..]
           select $"{disk.Name} {data} {Convert.ToHexString(SHA256.HashData(bytes))}",
    ];

    public static Dictionary<DataId, SimInode> FindFiles(SimDisk disk)
    {
        Dictionary<DataId, SimInode> files = [];
        foreach ((string path, SimInode file) in disk.Names.Files())
        {
            if (ShardFiles.TryParseName(Path.GetFileName(path), out DataId data))
            {
                files[data] = file;
            }
        }

        return files;
    }

    private static byte[] ReadAll(SimInode file)
    {
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
