using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Tells from a recent hearing which drives of the store are outdated, or accepted and not yet merged.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class RestoreProbe(StoreEngine engine, MarkExchange marks)
{
    // A hearing involves all drives, so the many values of one scan share it.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Task<Hearing>? _hearing;
    private long _began;

    public async Task<bool> IsRestoringAsync() => (await GetHearingAsync()).IsRestoring;

    public async Task<HashSet<DriveHandle>> FindOutdatedAsync()
    {
        Hearing hearing = await GetHearingAsync();
        return [.. engine.Drives.Where(drive => hearing.IsSuspected(drive.Id))];
    }

    private Task<Hearing> GetHearingAsync()
    {
        lock (_gate)
        {
            if (_hearing is null || (_hearing.IsCompleted && engine.Environment.Time.GetElapsedTime(_began) > MaxAge))
            {
                _began = engine.Environment.Time.GetTimestamp();
                _hearing = HearAsync();
            }

            return _hearing;
        }
    }

    private async Task<Hearing> HearAsync()
    {
        // The round must not begin under the lock.
        await Task.Yield();
        return (await marks.RunAsync(engine.Layout, isHearing: true)).Hearing!;
    }
}
