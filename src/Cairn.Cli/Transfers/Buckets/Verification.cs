namespace Cairn.Cli.Transfers.Buckets;

/// <summary>What a download is checked against, besides its size.</summary>
internal enum Verification
{
    None,

    /// <summary>The stored checksum, if the object has one.</summary>
    Checksum,

    /// <summary>The stored checksum, or else the ETag if it looks like an MD5 digest.</summary>
    ChecksumOrETag,
}
