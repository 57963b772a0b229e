using Cairn.Objects.Records;
using Cairn.Primitives.Checksums;

namespace Cairn.Objects.Multipart;

/// <summary>The checksum of a multipart object, from the checksums of its parts.</summary>
internal static class PartChecksums
{
    /// <returns>Null when the parts do not all have a checksum of one algorithm, or it cannot be combined.</returns>
    public static ObjectChecksum? Combine(UploadRecord upload, HeldPart[] parts)
    {
        if (parts.Length == 0)
        {
            return null;
        }

        ChecksumAlgorithm? algorithm = upload.Checksum ?? parts[0].Record.Checksum?.Algorithm;
        if (algorithm is null || !Array.TrueForAll(parts, part => part.Record.Checksum?.Algorithm == algorithm))
        {
            return null;
        }

        // Nobody asked for a type: a CRC covers the object, because that is worth more than a checksum of checksums.
        bool prefersFull = ChecksumParts.IsCombinable(algorithm.Value)
            && (upload.Checksum is null || algorithm == ChecksumAlgorithm.Crc64Nvme);
        ChecksumType type = upload.ChecksumType ?? (prefersFull ? ChecksumType.FullObject : ChecksumType.Composite);
        byte[]? value = type == ChecksumType.FullObject
            ? ChecksumParts.ComputeFull(algorithm.Value, parts.Select(part => (part.Record.Checksum!.Value, part.Size)))
            : ChecksumParts.ComputeComposite(algorithm.Value, parts.Select(part => part.Record.Checksum!.Value));
        return value is null ? null : new ObjectChecksum(algorithm.Value, type, value);
    }

    public static bool AreEqual(ObjectChecksum expected, ObjectChecksum? actual) =>
        actual is not null
        && expected.Algorithm == actual.Algorithm
        && expected.Type == actual.Type
        && expected.Value.Span.SequenceEqual(actual.Value.Span);
}
