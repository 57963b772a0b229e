using System.Text;
using System.Text.RegularExpressions;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>A kind of file on a drive or in the state folder.</summary>
/// <remarks>See: docs/formats/drive.md.</remarks>
/// <param name="Name">The part of a case's name that stands for this kind.</param>
/// <param name="Pattern">Matches the whole path below the store's folder, with "drive" in place of a drive's name.</param>
/// <param name="Role">What its damage may cost.</param>
internal sealed record FileKind(string Name, string Pattern, FileRole Role)
{
    private readonly Regex _paths = new($"^{Pattern}$");

    /// <summary>A file that matches none of these fails the test. The first match applies.</summary>
    public static IReadOnlyList<FileKind> All { get; } =
    [
        new("format", @"drive/format\.json", FileRole.Bookkeeping),
        new("lock", "drive/lock", FileRole.Disposable),
        new("opening", "drive/opening", FileRole.Disposable),
        new("wal-location", "drive/wal-location", FileRole.Bookkeeping),
        new("agreement", "drive/documents/agreement", FileRole.Bookkeeping),
        new("metrics", "drive/documents/metrics-1", FileRole.Disposable),
        new("scrub", "drive/documents/scrub", FileRole.Disposable),
        new("re-encode", "drive/documents/re-encode", FileRole.Disposable) { IsOptional = true },
        new("shard", "drive/shards/[0-9a-f]{2}/[0-9a-f]{32}", FileRole.Shard),
        new("pack", "drive/index/pack-[0-9a-f]{16}", FileRole.Pack),
        new("log", "drive/index/log-[0-9a-f]{16}", FileRole.Log) { IsLeftByKill = true },
        new("synced-end", @"drive/index/log\.synced", FileRole.Disposable),
        new("reserve", "drive/index/reserve-[0-9a-f]{16}", FileRole.Disposable),
        OfTable("default"),
        OfTable("heads"),
        OfTable("versions"),
        OfTable("shards"),
        OfTable("journal") with { IsOptional = true },
        new("current", "drive/index/CURRENT", FileRole.Bookkeeping),
        new("manifest", @"drive/index/MANIFEST-\d+", FileRole.Bookkeeping),
        new("rocksdb-identity", "drive/index/IDENTITY", FileRole.Disposable),
        new("rocksdb-lock", "drive/index/LOCK", FileRole.Disposable),
        new("rocksdb-log", @"drive/index/\d+\.log", FileRole.Disposable),
        new("rocksdb-options", @"drive/index/OPTIONS-\d+", FileRole.Disposable),
        new("remembered-drives", @"state/\.cairn-drives", FileRole.Disposable),
        new("node-note", @"state/\.cairn-credentials\.node", FileRole.Disposable) { IsLeftByKill = true },
        new("credentials", @"state/\.cairn-credentials", FileRole.Secret),
        new("master-keys", @"state/\.cairn-master-keys", FileRole.Secret),
        new("spare-key", @"state/\.cairn-spare-key-[0-9a-f]{32}", FileRole.Secret),
        OfCopy("format", @"drive/format\.json"),
        OfCopy("wal-location", "drive/wal-location"),
        OfCopy("agreement", "drive/documents/agreement"),
        OfCopy("metrics", "drive/documents/metrics-1"),
        OfCopy("scrub", "drive/documents/scrub"),
        OfCopy("re-encode", "drive/documents/re-encode") with { IsOptional = true },
        OfCopy("remembered-drives", @"state/\.cairn-drives"),
        OfCopy("credentials", @"state/\.cairn-credentials"),
        OfCopy("master-keys", @"state/\.cairn-master-keys"),
        OfCopy("spare-key", @"state/\.cairn-spare-key-[0-9a-f]{32}"),
        new("lost-writes", @"drive/index/lost-writes(\.recorded)?", FileRole.Bookkeeping) { IsOptional = true },
        new("quarantined", "drive/index/unused-.*", FileRole.Leftover),
        new("old-index", @"drive/retained/index-\d+/.*", FileRole.Leftover),
    ];

    /// <summary>Whether a clean stop removes the files of this kind.</summary>
    public bool IsLeftByKill { get; init; }

    /// <summary>Whether a healthy store may have no file of this kind.</summary>
    public bool IsOptional { get; init; }

    public bool IsOnDrive => Pattern.StartsWith("drive/", StringComparison.Ordinal);

    public bool HoldsRecords => Role is FileRole.Table or FileRole.Log or FileRole.Pack or FileRole.Shard;

    /// <summary>Bytes that the file contains, for kinds that share a pattern.</summary>
    private byte[] Signature { get; init; } = [];

    /// <summary>Returns the kind of a file, and fails the test if there is none.</summary>
    public static FileKind Of(string path, byte[] content)
    {
        string general = Regex.Replace(path, @"^drive\d+/", "drive/");
        FileKind? kind = All.FirstOrDefault(known => known._paths.IsMatch(general) && content.AsSpan().IndexOf(known.Signature) >= 0);
        Assert.True(kind is not null, $"{path} is a new kind of file. Add it to {nameof(FileKind)}, so that this test damages it.");
        return kind;
    }

    private static FileKind OfCopy(string name, string original) =>
        new($"{name}-copy", $@"{original}\.new", FileRole.Disposable);

    // A table's properties include rocksdb.column.family.name, which is stored without the prefix of its predecessor.
    private static FileKind OfTable(string family) =>
        new($"table-{family}", @"drive/index/\d+\.sst", FileRole.Table) { Signature = Encoding.ASCII.GetBytes("name" + family) };
}
