using Cairn.Primitives.Ids;

namespace Cairn.Drives.Format;

/// <summary>The drive that was last at a path.</summary>
/// <param name="Deployment">The store, as the drive's format names it.</param>
/// <param name="Drive">The drive's ID.</param>
/// <param name="MountPoint">The mount point of the file system that held the drive. Null for the root or if
/// unknown.</param>
public sealed record RememberedDrive(DeploymentId Deployment, DriveId Drive, string? MountPoint);
