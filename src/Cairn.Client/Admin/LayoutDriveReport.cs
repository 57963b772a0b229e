namespace Cairn.Client.Admin;

/// <summary>A drive as the layout has it.</summary>
public sealed record LayoutDriveReport
{
    public required string Id { get; init; }

    public required string Node { get; init; }

    /// <summary>What fails together with it; null when not told.</summary>
    public string? Zone { get; init; }

    /// <summary>Its share relative to others.</summary>
    public required int Weight { get; init; }

    /// <summary>active, leaving (it is being drained), or left.</summary>
    public required string Duty { get; init; }

    /// <summary>Shards of partitions that it holds.</summary>
    public required int Holds { get; init; }

    /// <summary>How many it is to hold when all has moved.</summary>
    public required int WillHold { get; init; }

    /// <summary>Its fair share by weight, as far as the spread over nodes and zones allows; of plans only.</summary>
    public int? Fair { get; init; }

    /// <summary>
    /// An estimate of the additional bytes that the drive needs during the change. Only plans have it.
    /// </summary>
    public long? NeededBytes { get; init; }

    /// <summary>The free bytes of the drive's file system, or null if they are unknown. Only plans have it.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The drive's directory on its node, or null if it is unknown. Only plans have it.</summary>
    public string? Path { get; init; }
}
