namespace Cairn.Benchmarks.Minio;

/// <summary>One row of the comparison: a fixed number of equal operations, which takes a few seconds on two cores.</summary>
internal sealed record Workload(string Name, int SizeBytes, int Clients, int Operations)
{
    public const int KeysPerPage = 1_000;

    public static IReadOnlyList<Workload> All { get; } =
    [
        new("put-4k", 4 << 10, Clients: 64, Operations: 4_000),
        new("get-4k", 4 << 10, Clients: 64, Operations: 15_000) { ObjectsToRead = 512 },
        new("put-256k", 256 << 10, Clients: 32, Operations: 1_024),
        new("get-256k", 256 << 10, Clients: 32, Operations: 4_096) { ObjectsToRead = 128 },
        new("put-1m", 1 << 20, Clients: 32, Operations: 512),
        new("get-1m", 1 << 20, Clients: 32, Operations: 2_048) { ObjectsToRead = 128 },
        new("put-64m", 64 << 20, Clients: 4, Operations: 12),
        new("get-64m", 64 << 20, Clients: 4, Operations: 48) { ObjectsToRead = 8 },

        // The AWS CLI has ten parts of 8 MiB in flight.
        new("multipart", 32 << 20, Clients: 10, Operations: 20) { PartBytes = 8 << 20 },

        // This is get-4k with a new TLS connection for every request.
        new("handshake", 4 << 10, Clients: 8, Operations: 1_000) { ObjectsToRead = 512, IsReconnecting = true },

        // An operation is one page. This row is last, because its keys would slow down the other rows.
        new("list", SizeBytes: 256, Clients: 1, Operations: 1_000) { IsListing = true },
    ];

    /// <summary>Zero for a workload that writes or lists.</summary>
    public int ObjectsToRead { get; private init; }

    public int? PartBytes { get; private init; }

    public bool IsReconnecting { get; private init; }

    public bool IsListing { get; private init; }

    public bool IsPut => ObjectsToRead == 0 && !IsListing;

    /// <summary>Small objects share files and syncs, so the prototype is no floor for them.</summary>
    public bool HasFloor => SizeBytes > 128 << 10;

    /// <summary>A listing runs in only one pair, because writing its keys takes long.</summary>
    public bool AppliesTo(Protection pair) => IsListing ? pair == Protection.Default : !IsReconnecting || pair == Protection.Tls;

    public Workload Scale(int percent) => this with { Operations = Math.Max(Clients, (int)((long)Operations * percent / 100)) };
}
