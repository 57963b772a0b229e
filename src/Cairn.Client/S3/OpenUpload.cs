namespace Cairn.Client.S3;

/// <summary>A multipart upload that a <see cref="Transfer"/> has created, and will complete or abort.</summary>
public sealed class OpenUpload
{
    internal OpenUpload(S3Upload address, UploadChecksum? checksum)
    {
        Address = address;
        Checksum = checksum;
    }

    internal S3Upload Address { get; }

    internal UploadChecksum? Checksum { get; }
}
