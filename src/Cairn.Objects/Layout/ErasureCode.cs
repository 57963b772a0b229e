namespace Cairn.Objects.Layout;

/// <summary>How a piece of data is cut: any k of k+m shards restore it.</summary>
/// <param name="DataShards">k, at least 1.</param>
/// <param name="ParityShards">m, 0 or more.</param>
public readonly record struct ErasureCode(byte DataShards, byte ParityShards)
{
    public int Total => DataShards + ParityShards;

    /// <summary>Returns the code with further parity shards, up to the width. The existing shards stay valid.</summary>
    /// <remarks>A parity shard depends on k and on its own index, but not on m (docs/formats/erasure-code.md).</remarks>
    public ErasureCode ExtendTo(int width) => width > Total ? new(DataShards, (byte)(width - DataShards)) : this;

    public override string ToString() => $"{DataShards}+{ParityShards}";
}
