namespace Cairn.Benchmarks.Minio;

/// <summary>What the servers of a comparison encrypt.</summary>
internal enum Protection
{
    /// <summary>HTTP. Like MinIO, Cairn does not encrypt the shards between its nodes.</summary>
    Private,

    /// <summary>HTTP. Cairn encrypts everything between its nodes, and MinIO nothing.</summary>
    Default,

    /// <summary>Both servers encrypt the traffic of clients and of nodes.</summary>
    Tls,
}
