using System.Globalization;

namespace Cairn.Benchmarks.Scale;

/// <summary>The options of <c>./bench.sh scale</c>.</summary>
internal sealed record ScaleOptions
{
    public const string Usage = """
        Usage: ./bench.sh scale [options]
          --nodes LIST      the sizes of the stores, from 4, 8 and 16 (default: 4,8,16)
          --drives N        the drives of a node, from 1 to 16 (default: 1)
          --percent N       the number of requests, from 100 to 1000 percent of the default
          --jit-seconds N   lets the runtime recompile, and warms up for up to 3600 seconds at each size
        """;

    /// <summary>The number of nodes that run at every size.</summary>
    public const int Processes = 16;

    /// <summary>The numbers of nodes in a store.</summary>
    public IReadOnlyList<int> Sizes { get; private init; } = [4, 8, 16];

    public int DrivesPerNode { get; private init; } = 1;

    /// <summary>Scales the number of requests in every row.</summary>
    public int Percent { get; private init; } = 100;

    /// <summary>The time under load in which the runtime may recompile. If it is 0, it never recompiles.</summary>
    public int JitSeconds { get; private init; }

    /// <exception cref="FormatException">An option is not valid.</exception>
    public static ScaleOptions Parse(string[] arguments)
    {
        ScaleOptions options = new();
        foreach (string[] pair in arguments.Chunk(2))
        {
            int[] numbers = [.. pair.Skip(1).SelectMany(value => value.Split(',')).Select(ParseNumber)];
            options = (pair[0], numbers) switch
            {
                ("--nodes", [_, ..]) when numbers.All(size => size is 4 or 8 or 16) => options with { Sizes = numbers },
                ("--drives", [>= 1 and <= 16]) => options with { DrivesPerNode = numbers[0] },
                ("--percent", [>= 100 and <= 1000]) => options with { Percent = numbers[0] },
                ("--jit-seconds", [>= 1 and <= 3600]) => options with { JitSeconds = numbers[0] },
                _ => throw new FormatException($"\"{string.Join(' ', pair)}\" is not valid."),
            };
        }

        return options;
    }

    private static int ParseNumber(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : 0;
}
