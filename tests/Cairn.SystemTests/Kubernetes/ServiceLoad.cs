using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Clients that write and read without retries. Each stops at its first failure.</summary>
/// <remarks>Unlike SteadyLoad, they reconnect to reach new nodes, pause to leave the cluster some CPU, and remember their writes.</remarks>
internal sealed class ServiceLoad : IAsyncDisposable
{
    public const string Bucket = "load";

    private const int KeysPerWorker = 150;
    private const int RoundsPerConnection = 10;

    private readonly S3ClientOptions _options;
    private readonly Func<Task<bool>>? _isPaused;
    private readonly Task<Dictionary<string, int>>[] _workers;
    private volatile bool _isStopped;
    private int _requests;

    /// <param name="options">The options of each client.</param>
    /// <param name="workers">The number of clients.</param>
    /// <param name="isPaused">Whether the clients should rest, once they have written their first keys.</param>
    public ServiceLoad(S3ClientOptions options, int workers = 3, Func<Task<bool>>? isPaused = null)
    {
        (_options, _isPaused) = (options, isPaused);
        _workers = [.. Enumerable.Range(0, workers).Select(WorkAsync)];
    }

    public int Requests => _requests;

    public void AssertNoFailure() =>
        Assert.All(_workers, worker => Assert.False(worker.IsCompleted, $"{worker.Status} {worker.Exception}"));

    /// <summary>Stops the load, and checks the last acknowledged content of every key.</summary>
    public async Task VerifyAsync()
    {
        _isStopped = true;
        using S3Client client = new(_options);
        foreach ((string key, int seed) in (await Task.WhenAll(_workers)).SelectMany(written => written))
        {
            await CheckAsync(client, key, seed, TestContext.Current.CancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await Task.WhenAny(Task.WhenAll(_workers));
    }

    // Every seventh object is large enough for shard files.
    private static byte[] CreateBody(int seed) => Payload.Create(seed, seed % 7 == 0 ? 600_000 : 4_000);

    private static async Task CheckAsync(S3Client client, string key, int seed, CancellationToken cancellationToken)
    {
        using S3Object found = await client.GetObjectAsync(Bucket, key, range: null, cancellationToken);
        using MemoryStream content = new();
        await found.Content.CopyToAsync(content, cancellationToken);
        Assert.True(content.ToArray().AsSpan().SequenceEqual(CreateBody(seed)), $"{key} has the wrong content.");
    }

    private async Task<Dictionary<string, int>> WorkAsync(int worker)
    {
        Dictionary<string, int> written = [];
        Random random = new(worker);
        while (!_isStopped)
        {
            if (written.Count > 0 && _isPaused is not null && await _isPaused())
            {
                await Task.Delay(TimeSpan.FromMilliseconds(500));
                continue;
            }

            using S3Client client = new(_options);
            for (int round = 0; round < RoundsPerConnection; round++)
            {
                // The first third of the keys is never overwritten, so it has to survive every move.
                int number = written.Count < KeysPerWorker ? written.Count : random.Next(KeysPerWorker / 3, KeysPerWorker);
                (string key, int seed) = ($"{worker}/{number}", random.Next());
                using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
                await client.PutObjectAsync(Bucket, key, CreateBody(seed), limit.Token);
                written[key] = seed;
                key = $"{worker}/{random.Next(written.Count)}";
                await CheckAsync(client, key, written[key], limit.Token);
                Interlocked.Add(ref _requests, 2);
                await Task.Delay(TimeSpan.FromMilliseconds(150));
            }
        }

        return written;
    }
}
