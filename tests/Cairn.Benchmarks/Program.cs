using Cairn.Benchmarks;
using Cairn.Benchmarks.Aged;
using Cairn.Benchmarks.Cluster;
using Cairn.Benchmarks.Drives;
using Cairn.Benchmarks.HardDisks;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Idle;
using Cairn.Benchmarks.InProcess;
using Cairn.Benchmarks.Listing;
using Cairn.Benchmarks.Minio;
using Cairn.Benchmarks.Network;
using Cairn.Benchmarks.Policy;
using Cairn.Benchmarks.Prototype;
using Cairn.Benchmarks.Replication;
using Cairn.Benchmarks.Scale;
using Cairn.Benchmarks.Sites;
using Cairn.Benchmarks.Tables;
using Cairn.Benchmarks.Tpch;
using Cairn.Benchmarks.Transfers;

// Each area is one entry: dotnet run -c Release --project tests/Cairn.Benchmarks -- <area> [--quick] [options]
var areas = new SortedDictionary<string, Func<string[], int>>(StringComparer.Ordinal)
{
    ["aged"] = AgedArea.Run,
    ["drives"] = DriveArea.Run,
    ["kernels"] = KernelArea.Run,
    ["hard-disks"] = HardDiskArea.Run,
    ["http"] = HttpArea.Run,
    ["idle"] = IdleArea.Run,
    ["in-process"] = InProcessArea.Run,
    ["listing"] = ListingArea.Run,
    ["minio"] = MinioArea.Run,
    ["network"] = NetworkArea.Run,
    ["policy"] = PolicyArea.Run,
    ["prototype"] = PrototypeNode.Run,
    ["replication"] = ReplicationArea.Run,
    ["scale"] = ScaleArea.Run,
    ["sites"] = SitesArea.Run,
    ["tables"] = TablesArea.Run,
    ["tpch"] = TpchArea.Run,
    ["transfers"] = TransfersArea.Run,
    ["transport"] = TransportArea.Run,
};

if (args.Length > 0 && areas.TryGetValue(args[0], out var run))
{
    return run(args[1..]);
}

Console.Error.WriteLine($"Usage: Cairn.Benchmarks <area> [options]. Areas: {string.Join(", ", areas.Keys)}.");
return 2;
