using System.Globalization;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Backup.Buckets;

/// <summary>
/// What a restore needs to give a version the checksum that it had. The value follows from the content.
/// </summary>
/// <remarks>See: docs/formats/backup.md.</remarks>
/// <param name="Kind">The algorithm.</param>
/// <param name="PartSizes">
/// The sizes in bytes of the parts of a composite checksum. It is empty for a full-object one.
/// </param>
internal sealed record SavedChecksum(ChecksumKind Kind, IReadOnlyList<long> PartSizes)
{
    /// <summary>
    /// The entry that carries the text form among the headers of an <see cref="IBucket"/>. It is not sent.
    /// </summary>
    public const string Entry = "checksum";

    /// <summary>Describes a checksum that was verified with parts of these sizes.</summary>
    public static SavedChecksum From(S3Checksum checksum, IReadOnlyList<long> partSizes) =>
        new(checksum.Kind, checksum.IsComposite ?? partSizes.Count > 1 ? partSizes : []);

    /// <returns>Null if the text is missing or names an algorithm of a later release.</returns>
    public static SavedChecksum? TryParse(string? text)
    {
        if (text?.Split(' ') is not [var name, .. var sizes] || ChecksumKind.FindByName(name) is not { } kind)
        {
            return null;
        }

        return new SavedChecksum(kind, [.. sizes.Select(size => long.Parse(size, CultureInfo.InvariantCulture))]);
    }

    public override string ToString() => $"{Kind.Name} {string.Join(' ', PartSizes)}".TrimEnd();
}
