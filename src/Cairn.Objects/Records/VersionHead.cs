namespace Cairn.Objects.Records;

/// <summary>The front of a version record: what listings and conditions need, decoded without the rest.</summary>
internal readonly record struct VersionHead(
    bool IsDeleteMarker, long Size, string StorageClass, ETag ETag, ObjectChecksum? Checksum)
{
    /// <summary>As RecordFields.Origin.</summary>
    public Guid? Origin { get; init; }

    /// <summary>As RecordFields.Owner.</summary>
    public string? Owner { get; init; }

    /// <summary>As RecordFields.ClassLabel.</summary>
    public string? ClassLabel { get; init; }

    /// <summary>The storage class that clients see.</summary>
    public string ShownClass => ClassLabel ?? StorageClass;
}
