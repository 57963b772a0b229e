namespace Cairn.Server.Options;

/// <summary>What a node does if it is started on MinIO's drives.</summary>
internal enum ConversionMode
{
    Off,

    /// <summary>The node converts the drives, and serves clients only if nothing was left out.</summary>
    On,

    /// <summary>The node converts the drives, and serves clients even if something was left out.</summary>
    Partial,

    /// <summary>The node serves an earlier conversion without checking whether MinIO's files have changed since.</summary>
    Keep,
}
