namespace Cairn.Objects.Versions;

/// <summary>Chooses the bytes that the caller will read, once their version is known.</summary>
/// <remarks>It is called again if that version is replaced before its bytes are held.</remarks>
/// <param name="reader">The version. Its bytes cannot be read yet.</param>
public delegate ValueTask<ReadRange> RangeSelector(ObjectReader reader);

/// <summary>The bytes of a version that its reader will copy in one call. The drives keep only these for it.</summary>
/// <param name="Offset">The start of the range.</param>
/// <param name="Length">The length of the range. With 0, no drive is asked.</param>
public readonly record struct ReadRange(long Offset, long Length)
{
    /// <summary>For a caller that needs only the description and the parts.</summary>
    public static RangeSelector Nothing { get; } = static _ => default;

    /// <summary>The reader will copy only some parts of the range, so nothing is read in advance.</summary>
    public bool IsScattered { get; init; }
}
