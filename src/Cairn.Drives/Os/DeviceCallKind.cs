namespace Cairn.Drives.Os;

/// <summary>What a call asks of a device.</summary>
internal enum DeviceCallKind
{
    /// <summary>A lookup or a scan in the index.</summary>
    Index,
    Read,
    Write,
    Sync,
}
