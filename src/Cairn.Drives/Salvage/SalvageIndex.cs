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
    private readonly IndexScan _scan;
    private readonly Action<string> _warn;
    private DriveStanding? _standing;
    private bool _hasGaps;

    private SalvageIndex(IndexScan scan, Action<string> warn)
    {
        _scan = scan;
        _warn = warn;
    }

    public DriveId? Owner => _standing?.Id;

    public bool IsVoting => _standing is { IsVoting: true };

    /// <summary>Whether the store had recognized that the drive went back in time.</summary>
    public bool IsRestored { get; private set; }

    /// <summary>The drive's marks, or null if they cannot be read.</summary>
    public Testimony? Testimony { get; private set; }

    /// <summary>Whether the reads so far have met a part of the index that is lost.</summary>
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

        IEnumerable<byte[]> Scan(IndexFamily family) => ListKeys(family, prefix.ToArray(), KeyRange.Successor(prefix.Span));
    }

    public ValueTask<RegisterCopy> ReadRegisterAsync(RegisterKey key) => new(RegisterCopy.Read(_scan, key));

    internal static async Task<SalvageIndex> LoadAsync(IndexScan scan, Action<string> warn)
    {
        SalvageIndex loaded = new(scan, warn);
        scan.RangeLost += () => loaded.NoteGap("A table file is damaged or missing.");
        if (!scan.HasAllTables)
        {
            loaded.NoteGap("Its MANIFEST is damaged or missing, so a missing table file would not be noticed.");
        }

        await using ScannedStatus index = new(scan);
        try
        {
            byte[] identity = await index.GetAsync(IndexFamily.System, SystemRow.IdentityKey)
                ?? throw new DriveIoException(DriveFault.Corrupt, "The index does not name its drive.");
            loaded._standing = await DriveStanding.LoadAsync(index, SystemRow.DecodeIdentity(identity).Drive);
            loaded.IsRestored = await index.GetAsync(IndexFamily.System, MarkRow.RestoredKey) is not null;
            loaded.Testimony = (await MarkRow.LoadAsync(index)).Testify(loaded._standing.Id);
            if (await LossRow.ReadAsync(index) is [_, ..])
            {
                loaded.NoteGap("An earlier repair has lost records that are not restored yet.");
            }
        }
        catch (DriveIoException failure)
        {
            loaded.NoteGap(failure.Message);
        }

        return loaded;
    }

    // A file that can no longer be opened ends the list.
    private IEnumerable<byte[]> ListKeys(IndexFamily family, byte[] lower, byte[] upper)
    {
        using IEnumerator<ScannedRow> rows = _scan.Read(family, lower, upper).GetEnumerator();
        while (TryMove())
        {
            yield return rows.Current.Key;
        }

        bool TryMove()
        {
            try
            {
                return rows.MoveNext();
            }
            catch (DriveIoException failure)
            {
                NoteGap(failure.Message);
                return false;
            }
        }
    }

    private void NoteGap(string cause)
    {
        if (!Interlocked.Exchange(ref _hasGaps, true))
        {
            _warn($"Parts of its index cannot be read, and are skipped: {cause}");
        }
    }
}
