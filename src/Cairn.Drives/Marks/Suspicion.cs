using Cairn.Primitives.Ids;

namespace Cairn.Drives.Marks;

/// <summary>The facts that are needed to return a drive to service if the finding against it proves wrong.</summary>
/// <param name="Witness">The drive whose testimony took this drive out of service.</param>
/// <param name="WasVoting">Whether the drive voted until then, and has lost nothing since.</param>
/// <param name="IsRefused">Whether the drive was found to be a clone instead of an older copy.</param>
internal sealed record Suspicion(DriveId Witness, bool WasVoting, bool IsRefused);
