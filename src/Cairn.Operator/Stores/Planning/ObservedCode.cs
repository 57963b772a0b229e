namespace Cairn.Operator.Stores.Planning;

/// <summary>The erasure code of the standard storage class.</summary>
/// <param name="DataShards">The number of shards that are needed to read an object.</param>
/// <param name="ParityShards">The number of shards that an object can lose.</param>
/// <param name="IsFixed">Whether the code stays when the store grows, or null if the image cannot change codes.</param>
internal sealed record ObservedCode(int DataShards, int ParityShards, bool? IsFixed)
{
    public const string Automatic = "auto";
    public const string Keep = "keep";

    /// <summary>Whether the store would choose another code for its size. It is observed only for "auto".</summary>
    public bool IsOutgrown { get; init; }

    public int Width => DataShards + ParityShards;

    public string Name => $"{DataShards}+{ParityShards}";

    /// <summary>The number of shards beyond the write quorum, which is the data shards or a majority.</summary>
    public int SpareShards => Width - Math.Max(DataShards, (Width / 2) + 1);

    /// <summary>Returns whether the store needs no change to meet a value of <c>spec.erasureCode</c>.</summary>
    public bool Meets(string? desired) => desired switch
    {
        null => true,
        Automatic => IsFixed != true && !IsOutgrown,
        _ => IsFixed != false && (desired == Keep || desired == Name || desired == $"EC:{ParityShards}"),
    };
}
