namespace Cairn.Drives.Os;

/// <summary>Describes a call that reads or writes data, so that the scheduler can estimate its disk time.</summary>
/// <param name="Kind">What the call does.</param>
/// <param name="Bytes">How many bytes it moves to or from the device. Zero if it touches only metadata.</param>
internal readonly record struct DeviceCall(DeviceCallKind Kind, long Bytes)
{
    public static DeviceCall Read(long bytes) => new(DeviceCallKind.Read, bytes);

    /// <param name="bytes">Zero for a write that ends in the page cache.</param>
    public static DeviceCall Write(long bytes) => new(DeviceCallKind.Write, bytes);

    /// <param name="bytes">The bytes of the file that have not reached the device yet.</param>
    public static DeviceCall Sync(long bytes) => new(DeviceCallKind.Sync, bytes);
}
