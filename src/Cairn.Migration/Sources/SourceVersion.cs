namespace Cairn.Migration.Sources;

/// <summary>A version or a delete marker, as a listing shows it. The methods are not called for delete markers.</summary>
public abstract class SourceVersion
{
    /// <summary>The ID of a version that was written without versioning.</summary>
    public const string NullId = "null";

    public required string Id { get; init; }

    /// <summary>The modification time, as precise as the source knows it.</summary>
    public required DateTimeOffset Modified { get; init; }

    public bool IsDeleteMarker { get; init; }

    /// <summary>The number of bytes that a client downloads.</summary>
    public long Size { get; init; }

    /// <summary>The ETag that clients see, without quotes. It is empty for a delete marker.</summary>
    public string ETag { get; init; } = "";

    /// <exception cref="InvalidDataException">The version cannot be read, for example because its encryption key is missing.</exception>
    public abstract Task<VersionDetails> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Lists the parts of a multipart upload in order. The list is empty for any other object.</summary>
    public abstract Task<IReadOnlyList<SourcePart>> ListPartsAsync(CancellationToken cancellationToken);

    /// <summary>Opens the whole content, decrypted and decompressed. The caller reads it asynchronously and disposes it.</summary>
    /// <remarks>If any read throws, including the one that finds the end of the stream, the version is not stored.</remarks>
    public abstract Task<Stream> OpenAsync(CancellationToken cancellationToken);
}
