namespace Cairn.Cli.Transfers.Buckets;

/// <summary>The content that a server sent does not match the checksum or the ETag of the object.</summary>
internal sealed class DamagedContentException(string message) : IOException(message);
