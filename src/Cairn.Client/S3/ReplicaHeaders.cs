namespace Cairn.Client.S3;

/// <summary>The headers by which a store tells a replica that a rule delivers from a client's copy of one.</summary>
public static class ReplicaHeaders
{
    /// <summary>The metadata of a replica. Clients copy it along with other metadata.</summary>
    public const string Mark = "x-amz-meta-cairn-replica";

    /// <summary>Says what a request with the mark is. It is not stored, so no client copies it.</summary>
    public const string Kind = "x-cairn-write";

    /// <summary>The kind of a request that a replication rule sends.</summary>
    public const string Delivery = "replica";

    /// <summary>The kind that this client adds to all other requests with the mark.</summary>
    public const string Copy = "copy";

    /// <summary>Makes the GET of a range fail if Cairn lists the version as lost, even if that range can be read.</summary>
    public const string Probe = "x-cairn-probe";

    /// <summary>Tells a migration that a delete in this bucket also reaches other sites.</summary>
    public const string Shared = "x-cairn-shared";

    internal static bool LacksKind(List<KeyValuePair<string, string>> headers) =>
        headers.Exists(static header => header.Key.Equals(Mark, StringComparison.OrdinalIgnoreCase))
        && !headers.Exists(static header => header.Key == Kind);
}
