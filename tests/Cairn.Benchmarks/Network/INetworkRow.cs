using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.Network;

/// <summary>One row of the comparison on a network.</summary>
internal interface INetworkRow
{
    string Name { get; }

    string Title { get; }

    /// <summary>Measures a store, and returns its cell. The network has neither a delay nor a limit before and after.</summary>
    Task<string> MeasureAsync(ComparedStore store, NodeNetwork network, NetworkOptions options);
}
