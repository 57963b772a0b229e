using System.Buffers.Binary;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>What another store says of a version that it hands over, so that it is the same version here.</summary>
/// <remarks>
/// Invariant: id and date alone decide the birth. So a version that comes twice, from whichever node, meets itself, and versions
/// that come in any order stand in the order in which they were made. Versions of different keys can share a birth and an ID, so
/// only bucket, key and birth together identify a write. The exception is a key whose births a wrong clock has pushed
/// ahead: see RaiseAbove.
/// </remarks>
/// <param name="Id">The id that clients know; empty for the null version.</param>
/// <param name="Modified">When the other store made the version.</param>
public sealed record VersionOrigin(Guid Id, DateTimeOffset Modified)
{
    /// <summary>The name of the metadata entry by which a migration recognizes its copies. Other clients never see the entry.</summary>
    public const string MigrationMark = "x-cairn-migration";

    private const int CountBits = 16;

    /// <summary>
    /// The ETag that clients know, without quotes; null: as this store computes it. Where the other store encrypts, it is no MD5.
    /// </summary>
    public string? ETag { get; init; }

    public bool IsNullVersion => Id == Guid.Empty;

    /// <summary>Returns the origin's ID in a stored version record, or an empty ID if it has none or cannot be decoded.</summary>
    public static Guid FindId(ReadOnlyMemory<byte> record) => VersionRecordCodec.DecodeListedHead(record.Span).Origin ?? Guid.Empty;

    /// <summary>Returns the date with which a version was handed over, including what is finer than a millisecond.</summary>
    public static DateTimeOffset ReadDate(ObjectDescription version)
    {
        ArgumentNullException.ThrowIfNull(version);
        long count = version.Birth.Time == version.LastModified ? (long)(version.Birth.Clock & ushort.MaxValue) : 0;
        return version.LastModified.AddTicks(((count * TimeSpan.TicksPerMillisecond) + ushort.MaxValue) >> CountBits);
    }

    /// <summary>Whether this id and this date are those of a stored version.</summary>
    public bool Describes(VersionId version) => Slot == version;

    /// <summary>The clock of the birth, if the date alone would put the version below an older one.</summary>
    internal ulong? RaisedClock { get; private init; }

    /// <summary>The date that the record must carry because the birth does not show it, or null.</summary>
    internal DateTimeOffset? RecordedDate => RaisedClock is null ? null : Modified;

    /// <summary>The place among all versions of the key. What is finer than a millisecond goes where a clock has its count.</summary>
    internal Ballot Birth
    {
        get
        {
            ulong finer = (ulong)(Modified.Ticks % TimeSpan.TicksPerMillisecond);
            ulong count = (finer << CountBits) / TimeSpan.TicksPerMillisecond;
            return new Ballot(RaisedClock ?? (Ballot.At(Modified).Clock | count), IncarnationOf(Id));
        }
    }

    /// <summary>The slot that the version has in the register of its key.</summary>
    internal VersionId Slot => IsNullVersion ? VersionId.Null : new VersionId(Birth);

    /// <summary>Whether a version is this one, although its birth was raised.</summary>
    public bool DescribesRaised(ObjectDescription version)
    {
        ArgumentNullException.ThrowIfNull(version);
        return version.Birth.Time > version.LastModified && version.LastModified == Ballot.At(Modified).Time;
    }

    /// <summary>Returns this origin, with a higher birth if the current version is older but has a birth far ahead.</summary>
    /// <remarks>
    /// The birth exceeds the current one by one count for each millisecond between the dates. A version that comes twice
    /// therefore gets the same birth, and the births advance so slowly that real time overtakes them.
    /// A date in the future says nothing about a version's age, so the milliseconds then count from a fixed time in the past.
    /// </remarks>
    internal VersionOrigin RaiseAbove(RegisterValue? current, TimeProvider time)
    {
        if (current is null || RaisedClock is not null || current.Birth.Time - Modified <= NodeClock.Tolerance)
        {
            return this;
        }

        DateTimeOffset created = RecordDates.GetCreated(current);
        created = created.IsAheadOf(time.GetUtcNow()) && IsAfterCorrection(time) ? StoredTime.EarliestClock : created;
        long laterMs = Modified.ToUnixTimeMilliseconds() - created.ToUnixTimeMilliseconds();
        return laterMs < 0 ? this : this with { RaisedClock = current.Birth.Clock + (ulong)laterMs };
    }

    /// <summary>Whether this version is certainly newer than every version that has a date in the future.</summary>
    internal bool IsAfterCorrection(TimeProvider time) => Modified >= (time as NodeClock)?.SteadySince;

    internal static bool HasMigrationMark(IEnumerable<KeyValuePair<string, string>> metadata) =>
        metadata.Any(entry => entry.Key == MigrationMark);

    /// <summary>A version id as clients know it.</summary>
    internal static string NameOf(VersionId version, Guid? origin) =>
        origin is { } id && id != Guid.Empty ? id.ToString() : version.ToString();

    /// <summary>What the births of all versions with this id have in common, whatever their date.</summary>
    internal static ulong IncarnationOf(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        bool isWritten = id.TryWriteBytes(bytes, bigEndian: true, out _);
        Primitives.Check.Invariant(isWritten);
        return BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
    }
}
