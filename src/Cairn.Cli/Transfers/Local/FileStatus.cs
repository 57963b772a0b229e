using System.Runtime.InteropServices;

namespace Cairn.Cli.Transfers.Local;

/// <summary>The kernel's struct statx, which has the same layout on all processors.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct FileStatus
{
    private const int TypeMask = 0xF000;

    [FieldOffset(28)] private readonly ushort _mode;
    [FieldOffset(32)] private readonly ulong _inode;
    [FieldOffset(40)] private readonly long _size;
    [FieldOffset(96)] private readonly long _changedSeconds;
    [FieldOffset(104)] private readonly uint _changedNanoseconds;
    [FieldOffset(112)] private readonly long _modifiedSeconds;
    [FieldOffset(120)] private readonly uint _modifiedNanoseconds;
    [FieldOffset(136)] private readonly ulong _device;

    public bool IsFile => (_mode & TypeMask) == 0x8000;

    public bool IsFolder => (_mode & TypeMask) == 0x4000;

    public bool IsLink => (_mode & TypeMask) == 0xA000;

    public UnixFileMode Permissions => (UnixFileMode)(_mode & 0x1FF);

    public (ulong Device, ulong Inode) Identity => (_device, _inode);

    public TreeEntry ToEntry(string name) =>
        new(name, _size, ToTime(_modifiedSeconds, _modifiedNanoseconds)) { ChangedAt = ToTime(_changedSeconds, _changedNanoseconds) };

    /// <summary>Whether the file still has the size and the modification time of the entry.</summary>
    public bool Matches(TreeEntry entry) => _size == entry.Size && ToTime(_modifiedSeconds, _modifiedNanoseconds) == entry.ModifiedAt;

    private static DateTimeOffset ToTime(long seconds, uint nanoseconds) => DateTimeOffset
        .FromUnixTimeSeconds(Math.Clamp(seconds, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds()))
        .AddTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
}
