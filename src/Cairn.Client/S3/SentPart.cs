namespace Cairn.Client.S3;

/// <summary>A part that the server has accepted.</summary>
/// <param name="Number">The number of the part, from 1.</param>
/// <param name="ETag">The ETag, with quotes.</param>
public sealed record SentPart(int Number, string ETag)
{
    /// <summary>Whether the ETag is not a digest of the bytes, because of how they are encrypted.</summary>
    public bool HasOpaqueETag { get; init; }

    /// <summary>The checksum that the server has confirmed, which the completion must repeat.</summary>
    internal S3Checksum? Checksum { get; init; }
}
