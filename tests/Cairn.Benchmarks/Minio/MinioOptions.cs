using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Minio;

/// <summary>The command line of the comparison with MinIO.</summary>
internal sealed record MinioOptions
{
    public static string Usage => $"""
        Usage: ./bench.sh minio [OPTION VALUE]...
          --rows LIST     some of {string.Join(',', Workload.All.Select(row => row.Name))}
                          (default: all but list); handshake runs only in the pair tls, and list only in the pair default
          --nodes LIST    any of 1 (four drives), 4 and 16 (one drive each), and 4x4 (four nodes with four drives each)
                          (default: 1,4)
          --keys N        the keys of the row list, as a multiple of 1000 (default: 1000000); MinIO needs 8 KiB for each
                          key on each drive
          --pairs LIST    some of private (HTTP, and shards are not encrypted between nodes), default (HTTP)
                          and tls (default: all)
          --rounds N      the number of measured rounds (default: 6)
          --warm-up N     the seconds of load before each row, for Cairn (default: 10)
          --percent N     scales the number of operations in a round, except in the row list (default: 100)
          --drives PATH   the folder for the drives (default: artifacts/bench)
          --host ADDRESS  the IPv4 address on which the servers listen (default: 127.0.0.1)
          --minio PATH    the MinIO binary (default: the one that eng/programs.sh installs)
          --also LIST     any of seaweedfs and garage, as further columns of the pair default
          --against PATH  another build of Cairn, as a further column
        """;

    public IReadOnlyList<Workload> Rows { get; private init; } = [.. Workload.All.Where(row => !row.IsListing)];

    public IReadOnlyList<StoreShape> Shapes { get; private init; } = [StoreShape.OneNode, StoreShape.FourNodes];

    public int Keys { get; private init; } = 1_000_000;

    public IReadOnlyList<Protection> Pairs { get; private init; } = Enum.GetValues<Protection>();

    public int Rounds { get; private init; } = 6;

    public int WarmUpSeconds { get; private init; } = 10;

    public int Percent { get; private init; } = 100;

    public string Drives { get; private init; } = new HttpSettings().DriveRoot;

    public IPAddress Host { get; private init; } = IPAddress.Loopback;

    public string Minio { get; private init; } = Path.Combine(RepositoryRoot.Find(), "artifacts/programs/peers/bin/minio");

    /// <summary>The stores that are compared besides MinIO.</summary>
    public IReadOnlyList<StoreKind> Also { get; private init; } = [];

    public string? Against { get; private init; }

    /// <summary>Returns the binary that eng/programs.sh installs for SeaweedFS or Garage.</summary>
    public static string FindProgram(StoreKind kind) =>
        Path.Combine(RepositoryRoot.Find(), "artifacts/programs", kind == StoreKind.Garage ? "peers/bin/garage" : "seaweedfs/bin/weed");

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static MinioOptions Parse(string[] arguments)
    {
        MinioOptions options = new();
        foreach (string[] pair in arguments.Chunk(2))
        {
            string value = pair.ElementAtOrDefault(1) ?? "";
            string[] list = value.Split(',');
            int number = int.TryParse(value, CultureInfo.InvariantCulture, out int parsed) ? parsed : 0;
            options = pair[0] switch
            {
                "--rows" when list.All(name => Workload.All.Any(row => row.Name == name)) =>
                    options with { Rows = [.. Workload.All.Where(row => list.Contains(row.Name))] },
                "--nodes" when list.All(name => StoreShape.All.Any(shape => shape.Name == name)) =>
                    options with { Shapes = [.. list.Select(name => StoreShape.All.First(shape => shape.Name == name))] },
                "--keys" when number > 0 && number % Workload.KeysPerPage == 0 => options with { Keys = number },
                "--pairs" when list.All(item => item is "private" or "default" or "tls") =>
                    options with { Pairs = [.. list.Select(item => Enum.Parse<Protection>(item, ignoreCase: true))] },
                "--also" when list.All(item => item is "seaweedfs" or "garage") =>
                    options with { Also = [.. list.Distinct().Select(item => Enum.Parse<StoreKind>(item, ignoreCase: true))] },
                "--rounds" when number > 0 => options with { Rounds = number },
                "--warm-up" when number > 0 => options with { WarmUpSeconds = number },
                "--percent" when number > 0 => options with { Percent = number },
                "--drives" when value.Length > 0 => options with { Drives = Path.GetFullPath(value) },
                "--host" when IPAddress.TryParse(value, out IPAddress? host) && host.AddressFamily == AddressFamily.InterNetwork =>
                    options with { Host = host },
                "--minio" when File.Exists(value) => options with { Minio = Path.GetFullPath(value) },
                "--against" when File.Exists(value) => options with { Against = Path.GetFullPath(value) },
                _ => throw new FormatException($"{pair[0]} {value}: there is no such option, or it cannot have this value."),
            };
        }

        if (options.Shapes.Any(shape => shape.Nodes > 1) && IPAddress.IsLoopback(options.Host) && File.Exists("/.dockerenv"))
        {
            throw new FormatException(
                "In a container, a MinIO cluster refuses loopback addresses. Pass another local address as --host, or use --nodes 1.");
        }

        return options;
    }
}
