using Cairn.Federation;
using Cairn.Http.Hosting;

namespace Cairn.Admin.Sites;

/// <summary>What was configured of a node whose store is a site.</summary>
/// <param name="Options">The site.</param>
/// <param name="Listen">Where this node listens for other sites.</param>
public sealed record SiteModel(SiteOptions Options, ListenAddress Listen)
{
    /// <summary>What all sites know; null: one is derived from the root credential.</summary>
    public string? Secret { get; init; }

    /// <summary>A folder for mutual TLS, which counts instead of a secret; null: none.</summary>
    public string? Certificates { get; init; }

    /// <summary>Everybody may read status, nodes and replication below /api/cluster.</summary>
    public bool IsStatusOpen { get; init; }

    /// <summary>Without the secret.</summary>
    public override string ToString() => nameof(SiteModel);
}
