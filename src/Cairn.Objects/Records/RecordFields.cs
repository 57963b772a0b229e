using System.Text;
using Cairn.Objects.Encryption;
using Cairn.Objects.Locks;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>What a record says beyond its fixed layout: numbered runs of bytes, in ascending order.</summary>
/// <remarks>
/// Purpose: a new property of versions needs a number here and no new format. Fields that this release does not know stay with
/// the record when it is written again.
/// Invariants: a field with an odd number is critical. Whoever does not know it may heal and move the record, and does nothing
/// else with it.
/// Concurrency: immutable.
/// See: docs/formats/records.md has all numbers.
/// </remarks>
internal sealed class RecordFields
{
    /// <summary>The fields that hold dates. See RecordDates.</summary>
    public const int CreatedNumber = 14, ChangedNumber = 16, ClientChangedNumber = 44, ExpiredNumber = 48, LateWriteNumber = 50;

    private const int OriginNumber = 2;
    private const int BirthNumber = 4;
    private const int LineageNumber = 6;
    private const int OwnerNumber = 8;
    private const int WrittenNumber = 10;
    private const int ClassLabelNumber = 12;
    private const int AclNumber = 32;
    private const int RetentionNumber = 33;
    private const int InitiatorNumber = 34;
    private const int LegalHoldNumber = 35;
    private const int MethodNumber = 36;
    private const int EncryptionNumber = 37;
    private const int KeyLabelNumber = 38;
    private const int LoggedBucketNumber = 40;
    private const int CopiedMarkNumber = 42;
    private const int SeenLocksNumber = 46;

    private readonly byte[] _encoded;

    public RecordFields WithOwner(string owner) => WithText(OwnerNumber, owner);

    public RecordFields WithMethod(WriteMethod method) => With(MethodNumber, [(byte)method]);

    private RecordFields(byte[] encoded) => _encoded = encoded;

    public static RecordFields None { get; } = new([]);

    public bool IsEmpty => _encoded.Length == 0;

    /// <summary>All fields, each as number, size and bytes.</summary>
    public ReadOnlySpan<byte> Encoded => _encoded;

    /// <summary>The ID that another store gave the version, empty if it goes by its slot; null: the version was made here.</summary>
    /// <exception cref="RecordFormatException">Malformed.</exception>
    public Guid? Origin => FindOrigin(_encoded);

    /// <summary>Of an upload that is being completed: the birth of the version to be, if another store made it.</summary>
    /// <exception cref="RecordFormatException">Malformed.</exception>
    public Ballot? Birth => FindBallot(_encoded, BirthNumber);

    /// <summary>What other sites need to know of the version.</summary>
    /// <exception cref="RecordFormatException">Malformed.</exception>
    public Lineage Lineage => TryFind(LineageNumber, out ReadOnlySpan<byte> lineage) ? Lineage.Read(lineage) : Lineage.None;

    /// <summary>The access control list of an object, which only the edges understand; null: none of its own.</summary>
    public string? Acl => FindText(_encoded, AclNumber);

    /// <summary>As ObjectDescription.Owner.</summary>
    public string? Owner => FindOwner(_encoded);

    /// <summary>The storage class that clients see, or null if they see the class of the data.</summary>
    public string? ClassLabel => FindClassLabel(_encoded);

    /// <summary>The date of creation, if the birth was too far ahead to serve as one.</summary>
    public DateTimeOffset? Created => FindDate(_encoded, CreatedNumber);

    /// <summary>As ConflictEntry.BucketId.</summary>
    public string? LoggedBucket => FindText(_encoded, LoggedBucketNumber);

    /// <summary>As ObjectDescription.HasCopiedMark.</summary>
    public bool HasCopiedMark => TryFind(CopiedMarkNumber, out _);

    /// <summary>Of a removal record: as SlotState.SeenLocks.</summary>
    public LockRanks? SeenLocks =>
        TryFind(SeenLocksNumber, out ReadOnlySpan<byte> ranks) && RecordFormat.Reader(ranks) is var reader
            ? LockRanks.Read(ref reader)
            : null;

    /// <summary>As UploadDescription.Initiator.</summary>
    public string? Initiator => FindText(_encoded, InitiatorNumber);

    public WriteMethod Method =>
        TryFind(MethodNumber, out ReadOnlySpan<byte> method) && method is [var only] ? (WriteMethod)only : WriteMethod.Put;

    /// <summary>How long the version is kept; null: nothing says so.</summary>
    /// <exception cref="RecordFormatException">Malformed: what cannot be read does not set the version free.</exception>
    public Retention? Retention => TryFind(RetentionNumber, out ReadOnlySpan<byte> retention) ? ReadRetention(retention) : null;

    /// <summary>Whether the version is kept until somebody lifts the hold; null: nobody has ever said so.</summary>
    /// <exception cref="RecordFormatException">As Retention.</exception>
    public bool? LegalHold => TryFind(LegalHoldNumber, out ReadOnlySpan<byte> hold) ? RecordFormat.Reader(hold).Byte() != 0 : null;

    /// <summary>How the data is encrypted; null: it is not.</summary>
    /// <exception cref="RecordFormatException">Malformed.</exception>
    public SealedKey? Encryption => TryFind(EncryptionNumber, out ReadOnlySpan<byte> key)
        ? SealedKey.Read(key, FindText(_encoded, KeyLabelNumber))
        : null;

    /// <exception cref="RecordFormatException">Malformed, or a newer release wrote a critical field.</exception>
    public static RecordFields Read(ReadOnlySpan<byte> encoded)
    {
        Check(encoded);
        return encoded.IsEmpty ? None : new RecordFields(encoded.ToArray());
    }

    /// <summary>Refuses what a record must not be used with.</summary>
    /// <exception cref="RecordFormatException">As Read.</exception>
    public static void Check(ReadOnlySpan<byte> encoded)
    {
        ByteReader reader = RecordFormat.Reader(encoded);
        int previous = 0;
        while (!reader.IsAtEnd)
        {
            int number = reader.Number32();
            if (number <= previous)
            {
                throw RecordFormatException.Malformed($"field {number} comes after field {previous}");
            }

            if (number % 2 != 0 && number is not (RetentionNumber or LegalHoldNumber or EncryptionNumber))
            {
                throw RecordFormatException.UnknownField(number);
            }

            previous = number;
            reader.Bytes();
        }
    }

    /// <summary>As Origin, of fields that are not read otherwise, for listings.</summary>
    /// <exception cref="RecordFormatException">Malformed.</exception>
    public static Guid? FindOrigin(ReadOnlySpan<byte> encoded)
    {
        // The lowest number of all, so that it comes first.
        ByteReader reader = RecordFormat.Reader(encoded);
        if (reader.IsAtEnd || reader.Number32() != OriginNumber)
        {
            return null;
        }

        ReadOnlySpan<byte> id = reader.Bytes();
        return id.Length == 16
            ? new Guid(id, bigEndian: true)
            : throw RecordFormatException.Malformed("the version ID assigned by another store is not 16 bytes long");
    }

    /// <summary>As Owner, for listings.</summary>
    public static string? FindOwner(ReadOnlySpan<byte> encoded) => FindText(encoded, OwnerNumber);

    /// <summary>As ClassLabel, for listings.</summary>
    public static string? FindClassLabel(ReadOnlySpan<byte> encoded) => FindText(encoded, ClassLabelNumber);

    /// <summary>Returns the ballot that WithWritten stored, or null. It does not check the other fields.</summary>
    public static Ballot? FindWritten(ReadOnlySpan<byte> encoded) => FindBallot(encoded, WrittenNumber);

    /// <summary>
    /// Marks a record as the result of re-encoding, and keeps the ballot of the write before that. Null removes the mark.
    /// </summary>
    public RecordFields WithWritten(Ballot? written) => WithBallot(WrittenNumber, written);

    /// <summary>Removes the ballot and the dates of the last write, as every change except re-encoding must.</summary>
    public RecordFields WithoutLastWrite() =>
        With(ChangedNumber, null).With(ClientChangedNumber, null).With(LateWriteNumber, null).WithWritten(null);

    public RecordFields WithSeenLocks(LockRanks? ranks) => With(SeenLocksNumber, ranks?.Encode());

    public RecordFields WithCopiedMark() => With(CopiedMarkNumber, []);

    /// <summary>Records the bucket to which an entry of the conflict log belongs. Null removes the field.</summary>
    public RecordFields WithLoggedBucket(BucketId? bucket) => WithText(LoggedBucketNumber, bucket?.ToString());

    /// <summary>Returns the date in a field, or null if the field is missing or holds no date.</summary>
    public static DateTimeOffset? FindDate(ReadOnlySpan<byte> encoded, int number) =>
        TryFind(encoded, number, out ReadOnlySpan<byte> date)
        && RecordFormat.Reader(date).Number() is var ms
        && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : null;

    public RecordFields WithDate(int number, DateTimeOffset date)
    {
        ByteWriter writer = new(stackalloc byte[16], canGrow: true);
        writer.Number(date.ToUnixTimeMilliseconds());
        return With(number, writer.Detach());
    }

    public RecordFields WithOrigin(Guid id) => With(OriginNumber, id.ToByteArray(bigEndian: true));

    public RecordFields WithBirth(Ballot? birth) => WithBallot(BirthNumber, birth);

    public RecordFields WithLineage(Lineage? lineage) => With(LineageNumber, lineage?.Encode());

    public RecordFields WithAcl(string? acl) => WithText(AclNumber, acl);

    public RecordFields WithInitiator(string? initiator) => WithText(InitiatorNumber, initiator);

    public RecordFields WithRetention(Retention? retention)
    {
        if (retention is null)
        {
            return With(RetentionNumber, null);
        }

        ByteWriter writer = new(stackalloc byte[16], canGrow: true);
        writer.Byte((byte)retention.Mode);
        writer.Number(retention.Until.ToUnixTimeMilliseconds());
        return With(RetentionNumber, writer.Detach());
    }

    public RecordFields WithLegalHold(bool? isHeld) =>
        With(LegalHoldNumber, isHeld is { } held ? [held ? (byte)1 : (byte)0] : null);

    public RecordFields WithEncryption(SealedKey? key) =>
        With(EncryptionNumber, key?.Encode()).WithText(KeyLabelNumber, key?.Label);

    public RecordFields WithClassLabel(string label) => WithText(ClassLabelNumber, label);

    /// <summary>The same fields, with the retention that the bucket gives to new versions that have none.</summary>
    /// <param name="bucket">Null: its versions are not locked.</param>
    /// <param name="created">When the version is made.</param>
    public RecordFields WithDefault(BucketLock? bucket, DateTimeOffset created) =>
        bucket?.Default is { } rule && Retention is null ? WithRetention(rule.From(created)) : this;

    /// <summary>Whether a version with these fields may be removed.</summary>
    /// <param name="now">As for Retention.AllowsRemoval.</param>
    /// <param name="bypassesGovernance">As for Retention.AllowsRemoval.</param>
    public bool AllowRemoval(DateTimeOffset now, bool bypassesGovernance) =>
        IsEmpty || (LegalHold != true && Retention?.AllowsRemoval(now, bypassesGovernance) != false);

    /// <summary>Finds the bytes of a field.</summary>
    /// <returns>False when the record does not have it.</returns>
    public bool TryFind(int number, out ReadOnlySpan<byte> value) => TryFind(_encoded, number, out value);

    /// <summary>The same fields with another value for one of them; null takes it away.</summary>
    public RecordFields With(int number, byte[]? value)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(number);
        if (value is null && !TryFind(number, out _))
        {
            return this;
        }

        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        ByteReader reader = RecordFormat.Reader(_encoded);
        bool isPlaced = value is null;
        while (!reader.IsAtEnd)
        {
            int present = reader.Number32();
            ReadOnlySpan<byte> kept = reader.Bytes();
            if (!isPlaced && present >= number)
            {
                Write(ref writer, number, value);
                isPlaced = true;
            }

            if (present != number)
            {
                Write(ref writer, present, kept);
            }
        }

        if (!isPlaced)
        {
            Write(ref writer, number, value);
        }

        byte[] encoded = writer.Detach();
        return encoded.Length == 0 ? None : new RecordFields(encoded);
    }

    private static bool TryFind(ReadOnlySpan<byte> encoded, int number, out ReadOnlySpan<byte> value)
    {
        ByteReader reader = RecordFormat.Reader(encoded);
        while (!reader.IsAtEnd)
        {
            int found = reader.Number32();
            value = reader.Bytes();
            if (found == number)
            {
                return true;
            }
        }

        value = default;
        return false;
    }

    private static string? FindText(ReadOnlySpan<byte> encoded, int number) =>
        TryFind(encoded, number, out ReadOnlySpan<byte> text) ? Encoding.UTF8.GetString(text) : null;

    private RecordFields WithText(int number, string? text) => With(number, text is null ? null : Encoding.UTF8.GetBytes(text));

    private static Ballot? FindBallot(ReadOnlySpan<byte> encoded, int number) =>
        TryFind(encoded, number, out ReadOnlySpan<byte> ballot)
            ? Ballot.Read(RecordFormat.Reader(ballot).Raw(Ballot.Size))
            : null;

    private RecordFields WithBallot(int number, Ballot? ballot)
    {
        if (ballot is not { } known)
        {
            return With(number, null);
        }

        byte[] bytes = new byte[Ballot.Size];
        known.Write(bytes);
        return With(number, bytes);
    }

    private static Retention ReadRetention(ReadOnlySpan<byte> bytes)
    {
        ByteReader reader = RecordFormat.Reader(bytes);
        RetentionMode mode = (RetentionMode)reader.Byte();
        long untilMs = reader.Number();
        return mode is RetentionMode.Governance or RetentionMode.Compliance && untilMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? new Retention(mode, DateTimeOffset.FromUnixTimeMilliseconds(untilMs))
            : throw RecordFormatException.Malformed("the retention of a version has no known mode, or no date");
    }

    private static void Write(ref ByteWriter writer, int number, ReadOnlySpan<byte> value)
    {
        writer.Number(number);
        writer.Bytes(value);
    }
}
