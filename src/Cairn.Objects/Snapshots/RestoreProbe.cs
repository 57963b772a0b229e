using Cairn.Objects.Engine;

namespace Cairn.Objects.Snapshots;

/// <summary>Finds out whether any drive of the store is outdated, or accepted and not yet merged.</summary>
/// <remarks>Concurrency: any caller.</remarks>
internal sealed class RestoreProbe(StoreEngine engine, MarkExchange marks)
{
    // A hearing involves all drives, so the many values of one scan share it.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Task<bool>? _finding;
    private long _began;

    public Task<bool> IsRestoringAsync()
    {
        lock (_gate)
        {
            if (_finding is null || (_finding.IsCompleted && engine.Environment.Time.GetElapsedTime(_began) > MaxAge))
            {
                _began = engine.Environment.Time.GetTimestamp();
                _finding = HearAsync();
            }

            return _finding;
        }
    }

    private async Task<bool> HearAsync()
    {
        // The round must not begin under the lock.
        await Task.Yield();
        return (await marks.RunAsync(engine.Layout, isHearing: true)).Hearing!.IsRestoring;
    }
}
