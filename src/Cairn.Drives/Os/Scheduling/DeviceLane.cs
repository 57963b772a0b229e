namespace Cairn.Drives.Os.Scheduling;

/// <summary>The classes of calls that compete for a device. Client data has one for each direction.</summary>
internal enum DeviceLane
{
    /// <summary>The index reads of clients, and their writes that end in memory. They never wait for a turn.</summary>
    Immediate,
    Reads,
    Writes,
    Background,
}
