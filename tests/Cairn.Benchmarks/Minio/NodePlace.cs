using System.Net;

namespace Cairn.Benchmarks.Minio;

/// <summary>Where a node runs.</summary>
/// <param name="Host">The address on which the node listens.</param>
/// <param name="Launcher">A command that runs the node there, or nothing.</param>
internal sealed record NodePlace(IPAddress Host, IReadOnlyList<string> Launcher);
