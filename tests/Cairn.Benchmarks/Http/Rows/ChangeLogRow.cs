using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Http.Rows;

/// <summary>What the change log costs a small PUT: one node, with and without a follower in turns.</summary>
internal sealed class ChangeLogRow : IHttpRow
{
    private const double Bar = 1.05;
    private const string Bucket = "followed";
    private const string Put = $"--op put --size 4KiB --clients 64 --duration 10m --keep --bucket {Bucket}";

    /// <summary>The merger works after the last answer, and its time has to count.</summary>
    private static readonly TimeSpan MergeTime = TimeSpan.FromSeconds(1);

    public string Name => "followed-put";

    public string Description => "put 4KiB from 64 clients, processor time of the node with a change log against without";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        await using ServerProcess node = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: true));
        using AdminClient admin = new(new S3ClientOptions
        {
            Endpoint = new Uri(node.Endpoint),
            AccessKey = ServerProcess.AccessKey,
            SecretKey = ServerProcess.SecretKey,
        });
        await LoadGenerator.RunAsync(node, $"{Put} --objects 64");
        await MeasureAsync(isFollowed: true, "--objects 100000 --prefix warm-up/");
        List<double>[] costs = [[], []];
        for (int run = 0; run < 2 * settings.Runs; run++)
        {
            // Who is first changes from pair to pair.
            int kind = (run + (run / 2)) % 2;
            costs[kind].Add(await MeasureAsync(isFollowed: kind == 1, $"--objects 15000 --prefix {run}/"));
        }

        double ratio = Spread.Of(costs[1].Zip(costs[0], (followed, plain) => followed / plain)).Median;
        return [new HttpFigure(Name, Description, "us each", Spread.Of(costs[1]), Spread.Of(costs[0]), ratio, $"{Bar:F2}x", ratio <= Bar)];

        async Task<double> MeasureAsync(bool isFollowed, string keys)
        {
            await (isFollowed ? admin.FollowAsync(Name, Bucket, default) : Task.CompletedTask);
            TimeSpan before = node.ReadProcessorTime();
            LoadReport report = await LoadGenerator.RunAsync(node, $"{Put} {keys}");
            await Task.Delay(MergeTime);
            TimeSpan spent = node.ReadProcessorTime() - before;
            await (isFollowed ? admin.EndFollowingAsync(Name, default) : Task.CompletedTask);
            return spent.TotalMicroseconds / report.Operations;
        }
    }
}
