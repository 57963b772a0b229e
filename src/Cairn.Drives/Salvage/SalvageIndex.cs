using Cairn.Drives.Index;
using Cairn.Drives.Marks;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Reads the intact rows of an index that does not change.</summary>
/// <remarks>Concurrency: any number of readers. Failure: damage is reported once, and never thrown.</remarks>
public sealed class SalvageIndex
{
    private readonly IDriveIndex _index;
    private readonly Action<string> _warn;
    private DriveStanding? _standing;
    private bool _hasGaps;

    private SalvageIndex(IDriveIndex index, Action<string> warn)
    {
        _index = index;
        _warn = warn;
    }

    public DriveId? Owner => _standing?.Id;

    public bool IsVoting => _standing is { IsVoting: true };

    /// <summary>Whether the store had recognized that the drive went back in time.</summary>
    public bool IsRestored { get; private set; }

    /// <summary>The drive's marks, or null if they cannot be read.</summary>
    public Testimony? Testimony { get; private set; }

    /// <summary>Whether a listing has skipped damaged blocks.</summary>
    public bool HasGaps => Volatile.Read(ref _hasGaps);

    /// <summary>The highest ballot that the drive has promised or accepted.</summary>
    public Ballot Highest => _standing?.Highest ?? Ballot.Zero;

    /// <summary>The highest ballot of any tombstone that the drive may have purged.</summary>
    public Ballot Forgotten => _standing?.Forgotten ?? Ballot.Zero;

    public bool IsBucketClosed(BucketId bucket) => _standing?.IsBucketClosed(bucket) == true;

    /// <summary>Returns sorted lists that together name every register whose encoded key has the prefix.</summary>
    /// <remarks>The second list finds the versions whose head is lost. It may repeat a key.</remarks>
    public IEnumerable<RegisterKey>[] ListRegisters(ReadOnlyMemory<byte> prefix)
    {
        return
        [
            Scan(IndexFamily.Heads).Select(RegisterKey.FromEncoded),
            Scan(IndexFamily.Versions).Select(key => RegisterKey.FromEncoded(VersionRow.RegisterOf(key).ToArray())),
        ];

        IEnumerable<byte[]> Scan(IndexFamily family) =>
            new TolerantScan(_index, new IndexRange(family, prefix, KeyRange.Successor(prefix.Span)), NoteGap)
                .ListKeys();
    }

    public ValueTask<RegisterCopy> ReadRegisterAsync(RegisterKey key) => RegisterCopy.ReadAsync(_index, key);

    internal static async Task<SalvageIndex> LoadAsync(IDriveIndex index, Action<string> warn)
    {
        SalvageIndex loaded = new(index, warn);
        try
        {
            byte[] identity = await index.GetAsync(IndexFamily.System, SystemRow.IdentityKey)
                ?? throw new DriveIoException(DriveFault.Corrupt, "The index does not name its drive.");
            loaded._standing = await DriveStanding.LoadAsync(index, SystemRow.DecodeIdentity(identity).Drive);
            loaded.IsRestored = await index.GetAsync(IndexFamily.System, MarkRow.RestoredKey) is not null;
            loaded.Testimony = (await MarkRow.LoadAsync(index)).Testify(loaded._standing.Id);
        }
        catch (DriveIoException failure)
        {
            loaded.NoteGap(failure);
        }

        return loaded;
    }

    internal async ValueTask<ShardRow?> FindShardRowAsync(DataId data)
    {
        try
        {
            byte[] key = ShardRow.Key(data);
            return await _index.GetAsync(IndexFamily.Shards, key) is { } row ? ShardRow.Decode(key, row) : null;
        }
        catch (DriveIoException)
        {
            // The shard may still have a file. Otherwise it counts as missing.
            return null;
        }
    }

    private void NoteGap(DriveIoException failure)
    {
        if (!Interlocked.Exchange(ref _hasGaps, true))
        {
            _warn($"Parts of its index cannot be read, and are skipped: {failure.Message}");
        }
    }
}
