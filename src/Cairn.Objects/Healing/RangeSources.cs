using Cairn.Drives;
using Cairn.Drives.Losses;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>What the drives of the store say about their own losses, and which drives a restore need not wait for.</summary>
/// <remarks>Read it before the rows that it describes, because a drive reports less once one of its ranges has ended.</remarks>
/// <param name="Reports">The reports of the drives that have responded.</param>
/// <param name="Outdated">The drives that stay offline until they are pruned, which may depend on the restore.</param>
internal sealed record RangeSources(IReadOnlyDictionary<DriveHandle, LossReport> Reports, IReadOnlySet<DriveHandle> Outdated)
{
    private const int MaxLines = 4;

    public static async ValueTask<RangeSources> ReadAsync(StoreEngine engine, IReadOnlySet<DriveHandle> outdated)
    {
        DriveHandle[] drives = [.. engine.Drives.Where(drive => drive.State != DriveState.Offline)];
        DriveResult<IReadOnlyList<MissedWrite>>[] replies =
            await Task.WhenAll(drives.Select(drive => drive.ListMissedAsync(LossReport.Mark, after: null, MaxLines).AsTask()));
        Dictionary<DriveHandle, LossReport> reports = drives.Zip(replies).Where(asked => asked.Second.IsOk).ToDictionary(
            asked => asked.First, asked => LossReport.Decode(asked.Second.Value, asked.First.State != DriveState.Online));
        return new RangeSources(reports, outdated);
    }
}
