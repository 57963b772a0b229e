using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>
/// A row of the Heads family: everything needed to decide about a register without another read. Immutable.
/// </summary>
/// <remarks>
/// Invariants: Promised is at or above every accepted ballot of the register. Entries holds every uncommitted entry,
/// the committed entry of each slot that has an uncommitted one, the newest committed live entry, and every committed
/// entry with a higher birth than that one (tombstones). They are sorted newest first. All other committed entries are
/// rows of Versions, and <see cref="VersionCount"/> counts them. A register with rows in Versions has a head.
/// </remarks>
internal sealed record RegisterHead
{
    private const byte Layout = 1;
    private const byte NullBirthFlag = 1;
    private const byte DamagedFlag = 2;
    private const byte ExaminedFlag = 4;

    public static RegisterHead Empty { get; } = new();

    public Ballot Promised { get; init; }

    /// <summary>The birth of the null slot's entry in Versions, or zero if there is no such entry.</summary>
    public Ballot NullBirth { get; init; }

    /// <summary>The number of rows that this register has in Versions.</summary>
    public long VersionCount { get; init; }

    /// <summary>
    /// True if a row of this register was unreadable and has been replaced. The remaining entries are valid, but the
    /// absence of an entry proves nothing.
    /// </summary>
    public bool IsDamaged { get; init; }

    /// <summary>
    /// True if <see cref="IsDamaged"/> takes the lost ranges into account. Older releases drop this flag when they
    /// write the head, which puts the register in doubt again.
    /// </summary>
    public bool IsExamined { get; init; }

    public ImmutableArray<StoredEntry> Entries { get; init; } = [];

    public bool IsEmpty => Entries.Length == 0 && VersionCount == 0;

    /// <summary>
    /// Computes RegisterView.Floor from the drive's highest purged ballot, which must be read after this head.
    /// </summary>
    /// <remarks>
    /// An empty head can use the lower bound. An accepted entry stays until its tombstone is purged, and that purge
    /// deletes a row that holds nothing else.
    /// </remarks>
    public Ballot FloorOn(Ballot forgotten) => IsEmpty && forgotten < Promised ? forgotten : Promised;

    /// <summary>Whether the head was examined after the repair that has this ballot, and not only after an earlier one.</summary>
    public bool IsExaminedSince(Ballot repair) => IsExamined && Promised >= repair;

    /// <summary>Marks the head as examined. The ballot of the repair also replaces any promise that was lost.</summary>
    public RegisterHead Examine(Ballot repair) =>
        this with { IsExamined = true, Promised = Promised > repair ? Promised : repair };

    /// <summary>Whether any entry is waiting for its commit.</summary>
    public bool HasPending
    {
        get
        {
            foreach (StoredEntry entry in Entries)
            {
                if (!entry.IsCommitted)
                {
                    return true;
                }
            }

            return false;
        }
    }

    public int EncodedSize
    {
        get
        {
            int size = 2 + Ballot.Size + (NullBirth != Ballot.Zero ? Ballot.Size : 0) + ByteWriter.SizeOfNumber(VersionCount)
                + ByteWriter.SizeOfNumber(Entries.Length) + RowSeal.Size;
            int proofsSize = 0;
            foreach (StoredEntry entry in Entries)
            {
                size += entry.EncodedSize;
                proofsSize += entry.ProofsSize;
            }

            // An entry without proofs takes one byte, unless no entry has any.
            return proofsSize > Entries.Length ? size + proofsSize : size;
        }
    }

    /// <summary>The newest committed live entry, if any.</summary>
    public StoredEntry? Current
    {
        get
        {
            foreach (StoredEntry entry in Entries)
            {
                if (entry.IsLive)
                {
                    return entry;
                }
            }

            return null;
        }
    }

    /// <exception cref="Os.DriveIoException">Corrupt, or written by a newer release.</exception>
    public static RegisterHead Decode(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(Index.IndexFamily.Heads, key, row));
        reader.ExpectVersion(Layout);
        byte flags = reader.Byte();
        Ballot promised = reader.Ballot();
        Ballot nullBirth = (flags & NullBirthFlag) != 0 ? reader.Ballot() : Ballot.Zero;
        long versionCount = reader.Number();
        StoredEntry[] entries = new StoredEntry[reader.Count()];
        for (int i = 0; i < entries.Length; i++)
        {
            entries[i] = StoredEntry.Read(ref reader);
        }

        foreach (StoredEntry entry in entries)
        {
            entry.ReadProofs(ref reader);
        }

        return new RegisterHead
        {
            Promised = promised,
            NullBirth = nullBirth,
            VersionCount = versionCount,
            IsDamaged = (flags & DamagedFlag) != 0,
            IsExamined = (flags & ExaminedFlag) != 0,
            Entries = ImmutableCollectionsMarshal.AsImmutableArray(entries),
        };
    }

    /// <summary>Whether a row has a pending value. It never allocates or throws, and does not verify the row.</summary>
    public static bool IsPending(ReadOnlyMemory<byte> row)
    {
        ByteReader reader = new(row.Span, createException: null);
        reader.Byte();
        reader.Raw((reader.Byte() & NullBirthFlag) != 0 ? 2 * Ballot.Size : Ballot.Size);
        reader.Number();
        bool areCommitted = true;
        for (int left = reader.Count(); left > 0 && areCommitted; left--)
        {
            areCommitted = StoredEntry.Skip(ref reader);
        }

        return !areCommitted && !reader.HasFailed;
    }

    public byte[] Encode(ReadOnlySpan<byte> key)
    {
        bool hasNullBirth = NullBirth != Ballot.Zero;
        byte[] row = new byte[EncodedSize];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Byte((byte)((hasNullBirth ? NullBirthFlag : 0) | (IsDamaged ? DamagedFlag : 0) | (IsExamined ? ExaminedFlag : 0)));
        writer.Ballot(Promised);
        if (hasNullBirth)
        {
            writer.Ballot(NullBirth);
        }

        writer.Number(VersionCount);
        writer.Number(Entries.Length);
        bool hasProofs = false;
        foreach (StoredEntry entry in Entries)
        {
            entry.Write(ref writer);
            hasProofs |= !entry.Proofs.Encoded.IsEmpty;
        }

        foreach (StoredEntry entry in hasProofs ? Entries : [])
        {
            writer.Bytes(entry.Proofs.Encoded.Span);
        }

        RowSeal.Write(Index.IndexFamily.Heads, key, row);
        return row;
    }

    public IReadOnlyList<RegisterEntry> ToRegisterEntries()
    {
        if (Entries.Length == 0)
        {
            return [];
        }

        RegisterEntry[] entries = new RegisterEntry[Entries.Length];
        for (int i = 0; i < entries.Length; i++)
        {
            entries[i] = Entries[i].ToRegisterEntry();
        }

        return entries;
    }
}
