namespace Cairn.Drives.Os;

/// <summary>What a call asks of a device.</summary>
internal enum DeviceCallKind
{
    Read,
    Write,
    Sync,
}
