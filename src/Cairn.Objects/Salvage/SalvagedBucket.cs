namespace Cairn.Objects.Salvage;

/// <summary>A bucket whose record or objects are on the salvaged drives.</summary>
/// <param name="Name">The bucket's name, or a name that is derived from its ID if its record is lost.</param>
/// <param name="Doubt">Why none of its objects may count as existing, as a sentence, or null.</param>
public sealed record SalvagedBucket(string Name, string? Doubt)
{
    /// <summary>Whether the drives hold the record that names the bucket.</summary>
    public bool HasRecord { get; init; }

    /// <summary>Whether its record says that it is or was versioned.</summary>
    public bool IsVersioned { get; init; }
}
