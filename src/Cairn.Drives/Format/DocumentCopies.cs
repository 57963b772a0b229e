using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>What the two files of a document hold (<see cref="CheckedCopy"/>).</summary>
public sealed record DocumentCopies
{
    /// <summary>The content of the document itself, which has no checksum. Null if it is missing or unreadable.</summary>
    public byte[]? Plain { get; init; }

    /// <summary>The content of the checked copy. Null if that is missing or damaged.</summary>
    public byte[]? Checked { get; init; }

    /// <summary>The drive that the checked copy names, or null if there is no such copy.</summary>
    public DriveId? Owner { get; init; }

    /// <summary>True if the second file exists but is not valid. An interrupted write can also leave it that way.</summary>
    public bool IsCopyDamaged { get; init; }

    /// <summary>The content to use, or null if there is no document.</summary>
    public byte[]? Content => Checked ?? Plain;

    /// <summary>True if both files exist and agree.</summary>
    public bool IsIntact => Checked is not null && Plain is not null && Plain.AsSpan().SequenceEqual(Checked);

    /// <summary>True if the document is missing or differs from its checked copy.</summary>
    public bool IsPlainDamaged => Checked is not null && !IsIntact;

    /// <param name="name">The name that the checksum covers.</param>
    /// <param name="owner">The drive that the document must belong to, or null to accept any.</param>
    /// <param name="plain">The bytes of the document, or null.</param>
    /// <param name="copy">The bytes of the second file, or null.</param>
    internal static DocumentCopies Decode(string name, DriveId? owner, byte[]? plain, byte[]? copy) =>
        CheckedCopy.TryDecode(name, copy) is { } valid && valid.Owner == (owner ?? valid.Owner)
            ? new DocumentCopies { Plain = plain, Checked = valid.Content, Owner = valid.Owner }
            : new DocumentCopies { Plain = plain, IsCopyDamaged = copy is not null };
}
