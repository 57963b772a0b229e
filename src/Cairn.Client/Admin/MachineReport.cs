namespace Cairn.Client.Admin;

/// <summary>What a node knows of the machine that it runs on, and of its links.</summary>
public sealed record MachineReport
{
    public required string Node { get; init; }

    /// <summary>The version of the program.</summary>
    public required string Version { get; init; }

    /// <summary>Operating system, kernel and processor architecture.</summary>
    public string? Platform { get; init; }

    public int Processors { get; init; }

    /// <summary>What the process may use.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>Null if the node's version has no memory budget.</summary>
    public MemoryReport? Memory { get; init; }

    public int? OpenFiles { get; init; }

    public long? OpenFileLimit { get; init; }

    /// <summary>How far its clock is ahead of the median of all clocks; null for a node alone.</summary>
    public double? ClockDeviationSeconds { get; init; }

    /// <summary>The round trip to each other node; null for a node that this one does not reach.</summary>
    public required IReadOnlyDictionary<string, double?> RoundTripsMs { get; init; }

    public required IReadOnlyList<DriveMount> Mounts { get; init; }

    /// <summary>The folders of drives whose file system could not be found out.</summary>
    public required IReadOnlyList<string> UnknownMounts { get; init; }

    /// <summary>What the node itself says of its drives, certificates and background work.</summary>
    public required IReadOnlyList<Advice> Advice { get; init; }
}
