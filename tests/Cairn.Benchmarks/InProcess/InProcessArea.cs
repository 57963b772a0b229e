using System.Diagnostics;
using System.Globalization;
using Amazon.S3;
using Cairn.Testing;

namespace Cairn.Benchmarks.InProcess;

/// <summary>Measures how fast Cairn.Testing starts. Each sample needs a new process, in which no code has been compiled yet.</summary>
internal static class InProcessArea
{
    private const int Processes = 7;
    private const int Repeats = 31;

    private static readonly string[] Rows =
        ["First start", "First PUT and GET, with the SDK's start", "Second start", "Later start", "Later PUT and GET", "Reset", "Disposal"];

    public static int Run(string[] arguments)
    {
        if (arguments is ["--sample"])
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            Console.WriteLine(string.Join(' ', SampleAsync().GetAwaiter().GetResult()));
            return 0;
        }

        double[][] samples = [.. Enumerable.Range(0, Processes).Select(_ => SampleInNewProcess())];
        foreach ((int index, string row) in Rows.Index())
        {
            double[] times = [.. samples.Select(sample => sample[index]).Order()];
            Console.WriteLine($"{row,-42}{times[Processes / 2],8:F1} ms  ({times[0]:F1} to {times[^1]:F1})");
        }

        return 0;
    }

    private static double[] SampleInNewProcess()
    {
        ProcessStartInfo start = new(Environment.ProcessPath!, ["in-process", "--sample"]) { RedirectStandardOutput = true };

        // These are the defaults of a user's test project.
        start.Environment["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "0";
        start.Environment["DOTNET_gcServer"] = "0";
        using Process process = Process.Start(start)!;
        return [.. process.StandardOutput.ReadToEnd().Split(' ').Select(time => double.Parse(time, CultureInfo.InvariantCulture))];
    }

    private static async Task<double[]> SampleAsync()
    {
        List<double[]> runs = [];
        while (runs.Count < Repeats)
        {
            CairnServer server = null!;
            runs.Add(
            [
                await TimeAsync(async () => server = await CairnServer.StartAsync(options => options.Buckets.Add("photos"))),
                await TimeAsync(() => PutAndGetAsync(server)),
                await TimeAsync(() => server.ResetAsync()),
                await TimeAsync(() => server.DisposeAsync().AsTask()),
            ]);
        }

        IEnumerable<double> medians = Enumerable.Range(0, 4).Select(step => runs.Select(run => run[step]).Order().ElementAt(Repeats / 2));
        return [runs[0][0], runs[0][1], runs[1][0], .. medians];
    }

    private static async Task PutAndGetAsync(CairnServer server)
    {
        using IAmazonS3 client = server.CreateS3Client();
        await client.PutObjectAsync(new() { BucketName = "photos", Key = "key", ContentBody = "text" });
        using var response = await client.GetObjectAsync("photos", "key");
        await response.ResponseStream.CopyToAsync(Stream.Null);
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        long started = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(started).TotalMilliseconds;
    }
}
