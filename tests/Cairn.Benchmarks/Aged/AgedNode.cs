using System.Diagnostics;
using System.Globalization;
using System.Text;
using Cairn.Benchmarks.Http;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Aged;

/// <summary>A running node with its clients. It prints what each operation costs the server.</summary>
/// <remarks>The CPU time includes the background work and the compilation that happen during the operation.</remarks>
internal sealed class AgedNode(ServerProcess server, string label) : IAsyncDisposable
{
    public const string Bucket = "aged";

    /// <summary>Requests in flight while a store is filled, so that they share the syncs of the drives.</summary>
    private const int Concurrency = 32;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitLimit = TimeSpan.FromHours(1);

    /// <summary>Long enough to include the periodic work that runs every 30 s.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(60);

    public static ReadOnlyMemory<byte> Content { get; } = new byte[100];

    public static string[] ShortDays { get; } = ["--lifecycle-day-seconds", "5"];

    public string Endpoint => server.Endpoint;

    public S3Client S3 { get; } = new(OptionsFor(server));

    public AdminClient Admin { get; } = new(OptionsFor(server));

    public static Task RepeatAsync(int count, Func<int, Task> work) => Parallel.ForAsync(
        0,
        count,
        new ParallelOptions { MaxDegreeOfParallelism = Concurrency },
        async (index, _) => await work(index));

    public static void Expect(string what, int expected, int found)
    {
        if (found != expected)
        {
            throw new InvalidOperationException($"Expected {expected} {what}, but found {found}.");
        }
    }

    public static async Task WaitUntilAsync(Func<Task<bool>> isDoneAsync)
    {
        long began = Stopwatch.GetTimestamp();
        while (!await isDoneAsync())
        {
            if (Stopwatch.GetElapsedTime(began) > WaitLimit)
            {
                throw new InvalidOperationException("The server did not finish its background work within an hour.");
            }

            await Task.Delay(PollPeriod);
        }
    }

    public async Task MeasureAsync(string operation, Func<Task> work)
    {
        server.ResetPeak();
        TimeSpan before = server.ReadProcessorTime();
        long began = Stopwatch.GetTimestamp();
        await work();
        Print(operation, server.ReadProcessorTime() - before, Stopwatch.GetElapsedTime(began));
    }

    /// <summary>Measures work that begins with the start of the node.</summary>
    public async Task MeasureFromStartAsync(string operation, Func<Task> work)
    {
        long began = Stopwatch.GetTimestamp();
        await work();
        Print(operation, server.ReadProcessorTime(), server.StartTime + Stopwatch.GetElapsedTime(began));
    }

    /// <summary>Measures the start, the background work that follows it, and then the idle node.</summary>
    public async Task MeasureStartAndIdleAsync()
    {
        Print("start", server.ReadProcessorTime(), server.StartTime);
        await MeasureAsync("first minute", () => Task.Delay(IdleTime));
        await MeasureAsync("idle minute", () => Task.Delay(IdleTime));
    }

    public async Task CreateVersionedBucketAsync()
    {
        await S3.CreateBucketAsync(Bucket, default);
        byte[] enabled = [.. "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8];
        await S3.PutBucketSettingAsync(Bucket, "versioning", enabled, default);
    }

    public Task PutLifecycleAsync(string action)
    {
        string rule = $"<Rule><ID>aged</ID><Status>Enabled</Status><Filter/>{action}</Rule>";
        byte[] document = Encoding.UTF8.GetBytes($"<LifecycleConfiguration>{rule}</LifecycleConfiguration>");
        return S3.PutBucketSettingAsync(Bucket, "lifecycle", document, default);
    }

    public async Task<string> ReadAsync(S3Request request)
    {
        using HttpResponseMessage response = await S3.SendRequestAsync(request, default);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    /// <summary>Stops the node in order, so that its drives can be copied.</summary>
    public Task StopAsync() => server.StopAsync();

    public async ValueTask DisposeAsync()
    {
        S3.Dispose();
        Admin.Dispose();
        await server.DisposeAsync();
    }

    private static S3ClientOptions OptionsFor(ServerProcess server) => new()
    {
        Endpoint = new Uri(server.Endpoint),
        AccessKey = ServerProcess.AccessKey,
        SecretKey = ServerProcess.SecretKey,
        MaxAttempts = 8,
    };

    private void Print(string operation, TimeSpan cpu, TimeSpan wall) => Console.WriteLine(string.Create(
        CultureInfo.InvariantCulture,
        $"| {label} | {operation} | {cpu.TotalSeconds:F2} | {wall.TotalSeconds:F2} | {server.ReadPeakMiB():F0} |"));
}
