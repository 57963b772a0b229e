namespace Cairn.Primitives.Memory;

/// <summary>Where a memory limit comes from.</summary>
public enum MemorySource
{
    /// <summary>Nothing limits the process, so the memory of the machine is the limit.</summary>
    Machine,

    /// <summary>The cgroup of a container or a systemd unit.</summary>
    Cgroup,

    /// <summary>A heap limit of the .NET runtime, such as DOTNET_GCHeapHardLimit.</summary>
    HeapLimit,

    /// <summary>The option --memory.</summary>
    Setting,
}
