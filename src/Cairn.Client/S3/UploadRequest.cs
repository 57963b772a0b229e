namespace Cairn.Client.S3;

/// <summary>The object that a <see cref="Transfer"/> creates.</summary>
/// <param name="Key">The key of the object.</param>
/// <param name="Headers">The headers of the object, with names in lower case.</param>
public sealed record UploadRequest(string Key, IEnumerable<KeyValuePair<string, string>> Headers)
{
    /// <summary>The ID that a replication request gives to the version, or null to let the server choose one.</summary>
    public string? VersionId { get; init; }

    /// <summary>The headers of CompleteMultipartUpload, with names in lower case.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> CompletionHeaders { get; init; } = [];
}
