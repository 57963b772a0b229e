namespace Cairn.Client.Admin;

/// <summary>How much a bucket may hold.</summary>
public sealed record QuotaSetting
{
    /// <summary>Bytes of all versions; 0: any number.</summary>
    public required long Size { get; init; }
}
