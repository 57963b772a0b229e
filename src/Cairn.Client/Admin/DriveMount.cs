namespace Cairn.Client.Admin;

/// <summary>The file system that holds a drive.</summary>
/// <param name="Path">The drive's folder.</param>
/// <param name="MountPoint">Where the file system is mounted.</param>
/// <param name="Device">Major and minor number; the same for all mounts of one file system.</param>
/// <param name="FileSystem">Such as xfs.</param>
/// <param name="Flags">The mount options that have no value. The others are left out, since they may hold a password.</param>
public sealed record DriveMount(string Path, string MountPoint, string Device, string FileSystem, IReadOnlyList<string> Flags);
