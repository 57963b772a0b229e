using System.Diagnostics;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Http.Rows;

/// <summary>A change of the erasure code: its rate against that of a rebuild, and what it leaves to clients.</summary>
/// <remarks>
/// A node with four drives changes from 3+1 to 2+2, and then rebuilds one drive with the same objects. The change is
/// timed from the start of its encoding stage to its end. It writes a shard to each drive, where the rebuild writes
/// only one, so the rates are compared both in objects covered and in shards written.
/// </remarks>
internal sealed class RecodeRow : IHttpRow
{
    private const double SpeedBar = 0.5;
    private const double ClientBar = 0.7;
    private const int LargeMiB = 64;
    private const int SmallObjectsPerMiB = 10;
    private const int Drives = 4;
    private const int DataShards = 2;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

    public string Name => "recode";

    public string Description => "a change from 3+1 to 2+2 with --stored-mib of data, against a rebuild";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        List<(double Recode, double Rebuild)> rates = [];
        List<(double Busy, double Quiet)> clients = [];
        for (int run = 0; run < settings.Runs; run++)
        {
            rates.Add(await MeasureRatesAsync(settings));
            clients.Add(await MeasureClientsAsync(settings));
        }

        (double, double)[] written =
            [.. rates.Select(rate => (rate.Recode * Drives / DataShards, rate.Rebuild / DataShards))];
        return
        [
            FigureOf("objects covered", "MiB/s", rates, SpeedBar),
            FigureOf("shards written", "MiB/s", written, SpeedBar),
            FigureOf("get 4KiB meanwhile", "op/s", clients, ClientBar),
        ];
    }

    private static async Task<(double Recode, double Rebuild)> MeasureRatesAsync(HttpSettings settings)
    {
        string folder = ServerProcess.PickFolder(settings, isInMemory: false);
        ServerProcess cairn = await ServerProcess.StartCairnAsync(folder);
        try
        {
            using AdminClient admin = Connect(cairn);
            int objects = settings.StoredMiB / LargeMiB;
            await FillAsync(cairn, admin, objects);
            await BeginAsync(admin, "2+2");
            long began = Stopwatch.GetTimestamp();
            await AwaitEndAsync(admin);
            TimeSpan recode = Stopwatch.GetElapsedTime(began);

            cairn = await RebuildRow.RestartWithEmptyDriveAsync(cairn, folder);
            TimeSpan rebuild = await RebuildRow.MeasureCopyAsync(cairn);
            return (objects * LargeMiB / recode.TotalSeconds, objects * LargeMiB / rebuild.TotalSeconds);
        }
        finally
        {
            await cairn.DisposeAsync();
        }
    }

    private static async Task<(double Busy, double Quiet)> MeasureClientsAsync(HttpSettings settings)
    {
        await using ServerProcess cairn =
            await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: false));
        using AdminClient admin = Connect(cairn);
        await FillAsync(cairn, admin, settings.StoredMiB / LargeMiB / 2);
        int objects = settings.StoredMiB * SmallObjectsPerMiB;
        string small = $"--size 4KiB --clients 16 --objects {objects} --keep --prefix small/";
        await LoadGenerator.RunAsync(cairn, $"--op put {small} --duration 30m");

        // The first round warms up the node.
        string get = $"--op get {small} --reuse --duration {LoadGenerator.Seconds(settings.Seconds)}";
        await LoadGenerator.RunAsync(cairn, get);
        double quiet = (await LoadGenerator.RunAsync(cairn, get)).OperationsPerSecond;
        await BeginAsync(admin, "2+2");
        double busy = (await LoadGenerator.RunAsync(cairn, get)).OperationsPerSecond;
        if (await FindChangeAsync(admin) is not { Stage: "encoding" })
        {
            throw new InvalidOperationException(
                "The re-encoding ended before the clients did. Use fewer --seconds or more --stored-mib.");
        }

        return (busy, quiet);
    }

    /// <summary>Gives an empty store the code 3+1, and stores large objects.</summary>
    private static async Task FillAsync(ServerProcess cairn, AdminClient admin, int objects)
    {
        await BeginAsync(admin, "3+1");
        await AwaitEndAsync(admin);
        await LoadGenerator.RunAsync(
            cairn,
            $"--op put --size {LargeMiB}MiB --clients 2 --objects {objects} --duration 30m --prefix large/ --keep");
    }

    /// <summary>Applies a code, and waits until the change has left its first stage, which has no work.</summary>
    private static async Task BeginAsync(AdminClient admin, string code)
    {
        await admin.ApplyLayoutAsync(new LayoutChangeRequest { Code = code }, default);
        while ((await admin.GetClusterAsync(default)).Layout is var layout
            && ($"{layout.Width - layout.StandardParity}+{layout.StandardParity}" != code
                || layout.CodeChange is { Stage: "announced" }))
        {
            await Task.Delay(PollPeriod);
        }
    }

    private static async Task AwaitEndAsync(AdminClient admin)
    {
        while (await FindChangeAsync(admin) is not null)
        {
            await Task.Delay(PollPeriod);
        }
    }

    private static async Task<CodeChangeStatus?> FindChangeAsync(AdminClient admin) =>
        (await admin.GetClusterAsync(default)).Layout.CodeChange;

    private static AdminClient Connect(ServerProcess cairn) => new(new S3ClientOptions
    {
        Endpoint = new Uri(cairn.Endpoint),
        AccessKey = ServerProcess.AccessKey,
        SecretKey = ServerProcess.SecretKey,
    });

    private HttpFigure FigureOf(
        string what, string unit, IReadOnlyList<(double Measured, double Limit)> runs, double bar)
    {
        double ratio = Spread.Of(runs.Select(run => run.Measured / run.Limit)).Median;
        Spread measured = Spread.Of(runs.Select(run => run.Measured));
        Spread limit = Spread.Of(runs.Select(run => run.Limit));
        return new HttpFigure(Name, what, unit, measured, limit, ratio, $"{bar:F2}x", ratio >= bar);
    }
}
