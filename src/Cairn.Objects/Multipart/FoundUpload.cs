using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>An upload as a request has read it. A part or a completion of that request takes it instead of reading it again.</summary>
public sealed class FoundUpload
{
    internal FoundUpload(UploadDescription description, HeldUpload held)
    {
        Description = description;
        Held = held;
    }

    public UploadDescription Description { get; }

    internal HeldUpload Held { get; }

    /// <summary>What a completion needs besides, or null if it was not read.</summary>
    internal CompletionInputs? Inputs { get; init; }

    /// <summary>Returns false if the request names another upload, for example because its bucket was created anew.</summary>
    internal bool Is(BucketId bucket, string key, string uploadId) => (Held.Bucket, Held.Key, Held.UploadId) == (bucket, key, uploadId);
}
