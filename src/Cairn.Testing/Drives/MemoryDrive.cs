using Cairn.Drives.Commit;
using Cairn.Drives.Format;
using Cairn.Drives.Local;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Testing.Drives;

/// <summary>Puts the production drive on an index and files in memory. Nothing on such a drive is durable.</summary>
internal static class MemoryDrive
{
    /// <summary>Formats a new drive, which <see cref="LocalDrive.OpenAsync"/> can then open.</summary>
    public static async Task<LocalDriveParts> FormatAsync(TimeProvider time, IWorkScheduler scheduler)
    {
        LocalDriveParts parts = new()
        {
            Id = new DriveId(Guid.NewGuid()),
            Files = new MemoryFiles(),
            Index = new MemoryIndex(),
            Time = time,
            Scheduler = scheduler,
        };
        await DriveFormatter.FormatIndexAsync(parts.Index, parts.Id, isRecovering: false);
        return parts;
    }
}
