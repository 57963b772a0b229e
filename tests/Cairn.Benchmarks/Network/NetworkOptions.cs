using System.Globalization;

namespace Cairn.Benchmarks.Network;

/// <summary>The command line of the comparison on a network.</summary>
internal sealed record NetworkOptions
{
    private static readonly IReadOnlyList<INetworkRow> AllRows = [.. TripRow.All, .. LinkRow.All];

    public static string Usage => $"""
        Usage: ./bench.sh network [OPTION VALUE]...
        It needs root, /dev/net/tun and 6 GiB in /dev/shm. All rows take about ten minutes.
          --rows LIST     some of {string.Join(',', AllRows.Select(row => row.Name))} (default: all)
          --rtt N         the round trip between nodes in ms, from 10 to 1000 (default: 100); the rows link-* have no delay
          --against PATH  another build of Cairn, as a further column
        """;

    public IReadOnlyList<INetworkRow> Rows { get; private init; } = AllRows;

    public TimeSpan RoundTrip { get; private init; } = TimeSpan.FromMilliseconds(100);

    public string? Against { get; private init; }

    /// <exception cref="FormatException">An option is unknown or has an invalid value.</exception>
    public static NetworkOptions Parse(string[] arguments) => arguments.Chunk(2).Aggregate(
        new NetworkOptions(),
        (options, pair) => pair switch
        {
            ["--rows", string list] when !list.Split(',').Except(AllRows.Select(row => row.Name)).Any() =>
                options with { Rows = [.. AllRows.IntersectBy(list.Split(','), row => row.Name)] },
            ["--rtt", string text] when int.TryParse(text, CultureInfo.InvariantCulture, out int ms) && ms is >= 10 and <= 1_000 =>
                options with { RoundTrip = TimeSpan.FromMilliseconds(ms) },
            ["--against", string path] when File.Exists(path) => options with { Against = Path.GetFullPath(path) },
            _ => throw new FormatException($"{string.Join(' ', pair)}: there is no such option, or it cannot have this value."),
        });
}
