using Cairn.Drives.Bays;
using Cairn.Objects.Engine;
using Cairn.Objects.Healing;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Keeps the marks of this node's drives current, and starts the reconciliation of those that need it.</summary>
internal sealed class SnapshotWatch(StoreEngine engine, MarkExchange marks, Healer healer)
{
    private readonly Dictionary<DriveBay, DriveReconciliation> _drives = [];
    private readonly MarkTurn _turn = new(engine, marks);

    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await engine.Jobs.Add("marks").RunAsync(StepAsync, stopping);
        }
        finally
        {
            // After a clean shutdown, the other drives remember a mark that covers every acknowledged write.
            if (marks.HasNews)
            {
                await marks.RunAsync(engine.Layout);
            }
        }
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        foreach (DriveBay bay in marks.Bays)
        {
            if (!_drives.ContainsKey(bay) && engine.Layout.Drives.Any(drive => drive.Id == bay.Id))
            {
                _drives[bay] = new DriveReconciliation(engine, marks, healer, bay);
                bay.IsDispensable = _drives[bay].IsDispensable;
                bay.IsIndexSpareAsync = new SpareIndexCheck(engine, marks, bay, stopping).RunAsync;
                engine.HandleOf(bay.Id).IsRetaining = () => bay.Drive is not { IsRetaining: false };
            }

            _drives.GetValueOrDefault(bay)?.StartIfNeeded();
        }

        await marks.UpdateAsync(engine.Layout, _turn.Take, stopping);
        return _turn.GetDelay();
    }
}
