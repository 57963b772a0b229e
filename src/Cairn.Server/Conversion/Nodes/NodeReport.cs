namespace Cairn.Server.Conversion.Nodes;

/// <summary>What a node says about its part in a conversion. Fields may be added, but are never renamed.</summary>
internal sealed record NodeReport
{
    /// <summary>A digest of the endpoints, secrets and parity, which must be the same on all nodes.</summary>
    public string? Settings { get; init; }

    /// <summary>A digest of MinIO's files on the node's drives, as they were when the node started.</summary>
    public string? Files { get; init; }

    public bool HasMinio { get; init; }

    /// <summary>Whether any of the node's drives is a mount point.</summary>
    public bool HasMounts { get; init; }

    public bool AllowsPartial { get; init; }

    /// <summary>The attempt that the records of all of the node's drives name. The node holds no copy from any other attempt.</summary>
    public string? Attempt { get; init; }

    /// <summary>A digest of the settings and files of all nodes, as they were when the attempt began.</summary>
    public string? Inputs { get; init; }

    /// <summary>Whether the node may have opened the store of the attempt.</summary>
    public bool HasStore { get; init; }

    /// <summary>An ID that is set while the node runs that store. It changes when the node restarts.</summary>
    public string? Run { get; init; }

    /// <summary>The progress, as clients see it.</summary>
    public string? Status { get; init; }

    /// <summary>The finished record, once it is durable on this node.</summary>
    public ConversionRecord? Result { get; init; }

    /// <summary>The reason why the worker has given up.</summary>
    public string? Failure { get; init; }

    /// <summary>Whether that reason is a report with problems.</summary>
    public bool IsIncomplete { get; init; }
}
