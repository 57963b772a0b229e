using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Replication;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Sites;

/// <summary>How fast objects cross a long link between two sites of one drive each.</summary>
/// <remarks>An object has arrived when the other site lists it.</remarks>
internal sealed class LongLinkRows(EmulatedLink link, S3Client here, S3Client there)
{
    private const string Bucket = "far";
    private const int MiB = 1 << 20;
    private const int Many = 5000;
    private const double Megabit = 1e6 / 8;
    private static readonly byte[] Content = RandomNumberGenerator.GetBytes(200 * MiB);
    private int _prefixes;

    /// <summary>Every round begins with new sites, because the first row measures how they meet.</summary>
    public static async Task<List<(string Row, double Value)>> MeasureAsync(string folder, int rounds, TimeSpan roundTrip)
    {
        List<(string, double)> figures = [];
        for (int round = 1; round <= rounds; round++)
        {
            await Console.Error.WriteLineAsync($"round {round} of {rounds}");
            using EmulatedLink link = new(roundTrip) { IsCut = true, BytesPerSecond = 1000 * Megabit };
            int[] ports = [ServerProcess.FindPort(), ServerProcess.FindPort()];
            string[] addresses = [.. ports.Select((port, end) => link.Expose(end, port))];
            await using ServerProcess first = await StartAsync(0), second = await StartAsync(1, "--site-seeds", addresses[0]);
            using S3Client here = new(SitesArea.OptionsOf(first)), there = new(SitesArea.OptionsOf(second));
            await new LongLinkRows(link, here, there).RunAsync(figures);

            Task<ServerProcess> StartAsync(int end, params string[] flags) => ServerProcess.StartOnOneDriveAsync(
                Path.Combine(folder, $"round{round}-site{end}"),
                [
                    "--console-address", "off", "--federation", "on", "--site-address", addresses[end],
                    "--site-port", ports[end].ToString(CultureInfo.InvariantCulture), .. flags,
                ]);
        }

        return figures;
    }

    private async Task RunAsync(List<(string, double)> figures)
    {
        await here.CreateBucketAsync(Bucket, default);
        await SitesArea.EnableVersioningAsync(here, Bucket);
        figures.Add(("first, s until a new site has 5,000 of 4 KiB", await CatchUpAsync(TimeSpan.Zero)));
        for (int i = 0; i < 15; i++)
        {
            figures.Add(("lag, ms for a lone write of 4 KiB", await LagAsync(4096) * 1000));
        }

        figures.Add(("small, objects of 4 KiB a second", await StreamAsync(Many, 4096)));
        figures.Add(("medium, objects of 60 KiB a second", await StreamAsync(Many, 60 << 10)));
        figures.Add(("photos, objects of 600 KiB a second", await StreamAsync(300, 600 << 10)));
        figures.Add(("large, MB/s for one PUT of 200 MiB", 200.0 * MiB / 1e6 / await LagAsync(200 * MiB)));
        figures.Add(("multipart, MB/s for 200 MiB in parts of 8 MiB", 200.0 * MiB / 1e6 / await ArriveAsync(await UploadAsync(200), 1)));
        figures.Add(("catchup, s for 5,000 of 4 KiB after an outage", await CatchUpAsync(TimeSpan.FromSeconds(10))));
        figures.Add(("behind, s for 1 MiB after 8 of 24 MiB at 50 Mbit/s", await OvertakeAsync()));
        figures.Add(("outage, bytes sent for each byte of an interrupted object", await InterruptAsync()));
    }

    /// <returns>Objects per second, from the first PUT to the last arrival.</returns>
    private async Task<double> StreamAsync(int count, int size)
    {
        Stopwatch clock = Stopwatch.StartNew();
        await ArriveAsync(await FillAsync(count, size), count);
        return count / clock.Elapsed.TotalSeconds;
    }

    private async Task<double> LagAsync(int size) => await ArriveAsync(await FillAsync(1, size), 1);

    private async Task<double> CatchUpAsync(TimeSpan outage)
    {
        link.IsCut = true;
        string prefix = await FillAsync(Many, 4096);
        await Task.Delay(outage);
        link.IsCut = false;
        return await ArriveAsync(prefix, Many);
    }

    private async Task<double> OvertakeAsync()
    {
        link.BytesPerSecond = 50 * Megabit;
        string prefix = await FillAsync(8, 24 * MiB);
        await Task.Delay(TimeSpan.FromSeconds(1));
        double lag = await LagAsync(MiB);
        link.BytesPerSecond = 1000 * Megabit;
        await ArriveAsync(prefix, 8);
        return lag;
    }

    /// <summary>Cuts the link for longer than any request waits, when four fifths of an object have crossed it.</summary>
    private async Task<double> InterruptAsync()
    {
        (link.BytesPerSecond, long before) = (100 * Megabit, link.Carried);
        string prefix = await UploadAsync(96);
        while (link.Carried - before < 77 * MiB)
        {
            await Task.Delay(20);
        }

        link.IsCut = true;
        await Task.Delay(TimeSpan.FromSeconds(70));
        link.IsCut = false;
        await ArriveAsync(prefix, 1);
        return (link.Carried - before) / (96.0 * MiB);
    }

    private async Task<string> FillAsync(int count, int size)
    {
        string prefix = $"{++_prefixes}/";
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, token) =>
            await here.PutObjectAsync(Bucket, KeyOf(prefix, i), Content.AsMemory(0, size), token));
        return prefix;
    }

    private async Task<string> UploadAsync(int mebibytes)
    {
        string prefix = $"{++_prefixes}/";
        S3Upload upload = await here.CreateUploadAsync(Bucket, KeyOf(prefix, 0), default);
        List<string> tags = [];
        for (int part = 0; part < mebibytes / 8; part++)
        {
            tags.Add(await here.UploadPartAsync(upload, part + 1, Content.AsMemory(part * 8 * MiB, 8 * MiB), default));
        }

        await here.CompleteUploadAsync(upload, tags, default);
        return prefix;
    }

    /// <returns>The seconds until the other site lists all of these objects.</returns>
    private async Task<double> ArriveAsync(string prefix, int count)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (!(await there.ListBucketsAsync(default)).Any(bucket => bucket.Name == Bucket))
        {
            await Task.Delay(20);
        }

        for (int seen = 0; seen < count;)
        {
            S3ListQuery rest = new() { Prefix = prefix, StartAfter = seen > 0 ? KeyOf(prefix, seen - 1) : null };
            S3ObjectPage page = await there.ListObjectsAsync(Bucket, rest, default);
            int more = page.Objects.TakeWhile((listed, i) => listed.Key == KeyOf(prefix, seen + i)).Count();
            seen += more;
            await Task.Delay(more > 0 ? 0 : count == 1 ? 10 : 250);
        }

        return clock.Elapsed.TotalSeconds;
    }

    private static string KeyOf(string prefix, int number) => prefix + number.ToString("D6", CultureInfo.InvariantCulture);
}
