namespace Cairn.Primitives.Memory;

/// <summary>How much memory a node may use, including its SQL workers.</summary>
/// <param name="Bytes">The limit.</param>
/// <param name="Source">Where the limit comes from.</param>
public readonly record struct MemoryLimit(long Bytes, MemorySource Source)
{
    /// <summary>For example, "512 MiB (the cgroup limit)".</summary>
    public override string ToString() => Source switch
    {
        MemorySource.Setting => $"{Bytes >> 20} MiB (set by --memory)",
        MemorySource.Cgroup => $"{Bytes >> 20} MiB (the cgroup limit)",
        MemorySource.HeapLimit => $"{Bytes >> 20} MiB (derived from the .NET heap limit)",
        _ => $"{Bytes >> 20} MiB (the memory of the machine)",
    };
}
