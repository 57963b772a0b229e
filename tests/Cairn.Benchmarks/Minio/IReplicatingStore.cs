using System.Diagnostics;

namespace Cairn.Benchmarks.Minio;

/// <summary>Sets up a store that keeps copies instead of shards, and that needs more than a command line.</summary>
internal interface IReplicatingStore
{
    /// <summary>Writes the configuration of a node, and returns its command. The first node has the number 0.</summary>
    ProcessStartInfo PrepareNode(int node, Uri endpoint);

    /// <summary>Makes the started nodes ready for the benchmark's keys. The caller repeats it until it succeeds.</summary>
    /// <exception cref="InvalidOperationException">The nodes are not ready yet.</exception>
    void Configure();
}
