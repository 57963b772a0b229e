namespace Cairn.Admin.Status;

/// <summary>Lets the callers within one second share one reading, so that any number of monitors may ask.</summary>
internal sealed class SharedReading<T>
{
    private readonly TimeSpan _freshness = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private Task<T>? _last;
    private long _readAt;

    /// <param name="read">Must have its own time limit. It takes no caller's token, because other callers want its result too.</param>
    /// <param name="time">Measures the age of a reading.</param>
    /// <param name="cancellationToken">Ends this caller's wait.</param>
    public Task<T> GetAsync(Func<Task<T>> read, TimeProvider time, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_last is null || (_last.IsCompleted && (!_last.IsCompletedSuccessfully || time.GetElapsedTime(_readAt) >= _freshness)))
            {
                _last = ReadAsync(read, time);
            }

            return _last.WaitAsync(cancellationToken);
        }
    }

    // The age counts from the end. Otherwise a slow reading would be too old for the very next caller.
    private async Task<T> ReadAsync(Func<Task<T>> read, TimeProvider time)
    {
        T reading = await read();
        _readAt = time.GetTimestamp();
        return reading;
    }
}
