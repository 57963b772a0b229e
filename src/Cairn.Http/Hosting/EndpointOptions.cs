using Cairn.Primitives.Resources;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cairn.Http.Hosting;

/// <summary>How an <see cref="HttpEndpoint"/> treats its connections.</summary>
public sealed record EndpointOptions
{
    /// <summary>The limit that all ports of the process share; null if connections are not limited.</summary>
    public ConnectionLimit? Connections { get; init; }

    /// <summary>How much a connection receives before its request reads it.</summary>
    public int ReadAheadBytes { get; init; } = 1 << 20;

    /// <summary>Chooses another protocol, or adds middleware that sees connections before TLS does.</summary>
    public Action<ListenOptions>? Prepare { get; init; }

    /// <summary>False if the server runs inside another application, whose settings it must not change.</summary>
    public bool OwnsProcess { get; init; } = true;
}
