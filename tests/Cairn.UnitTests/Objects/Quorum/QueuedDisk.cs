using Cairn.TestSupport.Simulation;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>The timing of a hard disk that serves one request at a time, in the order of arrival.</summary>
internal sealed class QueuedDisk(World world)
{
    private readonly TaskCompletionSource _never = new();
    private DateTimeOffset _freeAt;

    /// <summary>The mean time of a request.</summary>
    public TimeSpan Seek { get; set; } = TimeSpan.FromMilliseconds(10);

    /// <summary>Returns whether an operation never ends.</summary>
    public Func<string, bool> Hangs { get; set; } = _ => false;

    /// <summary>Returns whether an operation is served from memory.</summary>
    public Func<string, bool> IsCached { get; set; } = operation => operation is "Read" or "HoldShards";

    public Task ServeAsync(string operation)
    {
        if (Hangs(operation))
        {
            return _never.Task;
        }

        if (IsCached(operation))
        {
            return Task.CompletedTask;
        }

        DateTimeOffset now = world.Root.Time.GetUtcNow();
        _freeAt = (_freeAt > now ? _freeAt : now) + world.Random.Between(Seek / 2, Seek * 1.5);
        return world.DelayAsync(_freeAt - now);
    }
}
