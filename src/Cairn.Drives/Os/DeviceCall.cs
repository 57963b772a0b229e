namespace Cairn.Drives.Os;

/// <summary>Describes a call to a device, so that the scheduler can estimate its disk time.</summary>
/// <param name="Kind">What the call does.</param>
/// <param name="Bytes">How many bytes it moves to or from the device. Zero if it touches only metadata.</param>
internal readonly record struct DeviceCall(DeviceCallKind Kind, long Bytes)
{
    public static DeviceCall Index => new(DeviceCallKind.Index, 0);

    /// <summary>False for reads of the index, and for writes that end in memory.</summary>
    public bool MovesData => Kind is DeviceCallKind.Read or DeviceCallKind.Sync || Bytes != 0;

    public static DeviceCall Read(long bytes) => new(DeviceCallKind.Read, bytes);

    /// <param name="bytes">Zero for a write that ends in the page cache.</param>
    public static DeviceCall Write(long bytes) => new(DeviceCallKind.Write, bytes);

    /// <param name="bytes">The bytes of the file that have not reached the device yet.</param>
    public static DeviceCall Sync(long bytes) => new(DeviceCallKind.Sync, bytes);
}
