namespace Cairn.TestSupport.Simulation;

/// <summary>Injects faults where pooled buffers are rented: the allocation fails, or the requests in flight are canceled.</summary>
internal sealed class SimMemory(World world)
{
    private readonly SimRandom _random = SimRandom.Named(world.Seed, "memory");
    private readonly List<CancellationTokenSource> _requests = [];

    /// <summary>Whether an exception is an injected allocation failure, or was caused by one.</summary>
    public static bool IsInjected(Exception? failure) =>
        failure is not null && (failure is InsufficientMemoryException || IsInjected(failure.InnerException));

    /// <summary>From now on, every rent may meet a fault. Each run draws how often.</summary>
    public void Start()
    {
        double chance = _random.Pick([0.002, 0.01, 0.05]);
        world.ExpectsFailure = IsInjected;
        world.OnRent = () =>
        {
            if (_random.Chance(chance))
            {
                Strike(isCancellation: _random.Chance(0.3));
            }
        };
    }

    /// <summary>Exactly one rent meets a fault: the one that follows so many others.</summary>
    /// <returns>Tells whether it has happened yet.</returns>
    public Func<bool> StrikeAt(int rent, bool isCancellation)
    {
        int rents = 0;
        world.ExpectsFailure = IsInjected;
        world.OnRent = () =>
        {
            if (rents++ == rent)
            {
                Strike(isCancellation);
            }
        };
        return () => rents > rent;
    }

    public void Stop() => world.OnRent = null;

    /// <summary>Runs a request whose token a rent may cancel.</summary>
    public async Task<T> RunRequestAsync<T>(Func<CancellationToken, Task<T>> request)
    {
        using CancellationTokenSource cancellation = new();
        _requests.Add(cancellation);
        try
        {
            return await request(cancellation.Token);
        }
        finally
        {
            _requests.Remove(cancellation);
        }
    }

    private void Strike(bool isCancellation)
    {
        world.Record("memory", isCancellation ? "requests are canceled" : "an allocation fails");
        if (!isCancellation)
        {
            // It derives from OutOfMemoryException, which only the runtime may throw.
            throw new InsufficientMemoryException();
        }

        _requests.ToList().ForEach(static request => request.Cancel());
    }
}
