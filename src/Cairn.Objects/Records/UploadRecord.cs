using Cairn.Objects.Engine.Data;
using Cairn.Primitives;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>What the store keeps about an unfinished upload; key and upload id are the register's name.</summary>
internal sealed record UploadRecord
{
    public UploadState State { get; init; } = UploadState.Open;

    public string StorageClass { get; init; } = "STANDARD";

    /// <summary>The storage class that clients see.</summary>
    public string ShownClass => Fields.ClassLabel ?? StorageClass;

    public ChecksumAlgorithm? Checksum { get; init; }

    public ChecksumType? ChecksumType { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> Metadata { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>Those of the version to be.</summary>
    public RecordFields Fields { get; init; } = RecordFields.None;

    /// <summary>
    /// Names the attempt to complete; in a versioned bucket it is the version id the object is to get, unless another store made it.
    /// </summary>
    public Ballot Attempt { get; init; }

    /// <summary>The attempt makes a new version; otherwise it replaces the null version.</summary>
    public bool IsVersioned { get; init; }

    /// <summary>The data of all parts of the attempt, which stays while the upload is in that state.</summary>
    public IReadOnlyList<DataPiece> Pieces { get; init; } = [];

    /// <summary>The slot of the object's register that the attempt writes.</summary>
    public VersionId Target => IsVersioned ? new VersionId(Fields.Birth ?? Attempt) : VersionId.Null;

    /// <summary>The same state of the same attempt.</summary>
    public bool IsSameStep(UploadRecord other) =>
        State == other.State
        && Attempt == other.Attempt

        // A rotation of master keys must not be undone by who read the upload before it.
        && WrappedDataKey.SequenceEqual(other.WrappedDataKey);

    private ReadOnlySpan<byte> WrappedDataKey => Fields.Encryption is { } key ? key.Wrapped.Box.Span : default;

    /// <param name="attempt">Fresh.</param>
    /// <param name="isVersioned">As IsVersioned.</param>
    /// <param name="pieces">As Pieces.</param>
    /// <param name="birth">As RecordFields.Birth.</param>
    public UploadRecord Begin(Ballot attempt, bool isVersioned, IReadOnlyList<DataPiece> pieces, Ballot? birth)
    {
        Check.Invariant(State == UploadState.Open);
        return this with
        {
            State = UploadState.Completing,
            Attempt = attempt,
            IsVersioned = isVersioned,
            Pieces = pieces,
            Fields = Fields.WithBirth(birth),
        };
    }

    public UploadRecord Reopen() => this with
    {
        State = UploadState.Open,
        Attempt = default,
        IsVersioned = false,
        Pieces = [],
        Fields = Fields.WithBirth(null),
    };
}
