using System.Runtime.InteropServices;

namespace Cairn.Cli.Transfers.Local.Linux;

/// <summary>The kernel's struct statx, which has the same layout on all processors.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct Statx
{
    [FieldOffset(20)] private readonly uint _owner;
    [FieldOffset(28)] private readonly ushort _mode;
    [FieldOffset(32)] private readonly ulong _inode;
    [FieldOffset(40)] private readonly long _size;
    [FieldOffset(96)] private readonly long _changedSeconds;
    [FieldOffset(104)] private readonly uint _changedNanoseconds;
    [FieldOffset(112)] private readonly long _modifiedSeconds;
    [FieldOffset(120)] private readonly uint _modifiedNanoseconds;
    [FieldOffset(136)] private readonly ulong _device;

    public uint Owner => _owner;

    public FileStatus ToStatus() => FileStatus.FromUnix(
        _mode,
        _size,
        FileStatus.ToTime(_modifiedSeconds, _modifiedNanoseconds),
        FileStatus.ToTime(_changedSeconds, _changedNanoseconds),
        (_device, _inode));
}
