using System.Globalization;

namespace Cairn.Benchmarks.Http;

/// <summary>How long and where to measure.</summary>
internal sealed record HttpSettings
{
    /// <summary>Alternations between the two sides; the medians are reported.</summary>
    public int Runs { get; init; } = 5;

    /// <summary>Measured time of one run.</summary>
    public int Seconds { get; init; } = 5;

    /// <summary>Keys of the rows that need many.</summary>
    public int Keys { get; init; } = 1_000_000;

    /// <summary>The highest number of objects in the row growth-4k.</summary>
    public int MaxKeys { get; init; } = int.MaxValue;

    /// <summary>The amount of data that the row recode stores, in MiB.</summary>
    public int StoredMiB { get; init; } = 2048;

    /// <summary>The nodes of the rows cluster-put and cluster-get.</summary>
    public int Nodes { get; init; } = 4;

    /// <summary>Where nodes on a real device keep their data.</summary>
    public string DriveRoot { get; init; } = Path.Combine(RepositoryRoot.Find(), "artifacts", "bench");

    public string? JsonPath { get; init; }

    /// <summary>For the rows with processor time; null: all that can be made.</summary>
    public IReadOnlyList<string>? FileSystems { get; init; }

    /// <summary>The program of another build, to compare with.</summary>
    public string? Against { get; init; }

    /// <summary>How long a node that was just started is under load before it counts: the runtime still compiles.</summary>
    public int WarmUpSeconds { get; init; } = 20;

    /// <summary>Null when an option is not understood.</summary>
    public static HttpSettings? Parse(string[] args, out List<string> rows)
    {
        rows = [];
        var settings = new HttpSettings();
        for (int i = 0; i < args.Length; i++)
        {
            if (!args[i].StartsWith('-'))
            {
                rows.Add(args[i]);
                continue;
            }

            string? value = i + 1 < args.Length ? args[i + 1] : null;
            int number = int.TryParse(value, CultureInfo.InvariantCulture, out int parsed) && parsed > 0 ? parsed : 0;
            string option = args[i++];
            HttpSettings? next = (option, value, number) switch
            {
                ("--runs", _, > 0) => settings with { Runs = number },
                ("--seconds", _, > 0) => settings with { Seconds = number },
                ("--keys", _, > 0) => settings with { Keys = number },
                ("--max-keys", _, >= ObjectClones.Originals) => settings with { MaxKeys = number },
                ("--stored-mib", _, >= 256) => settings with { StoredMiB = number },
                ("--nodes", _, >= 4) => settings with { Nodes = number },
                ("--drives", not null, _) => settings with { DriveRoot = Path.GetFullPath(value) },
                ("--json", not null, _) => settings with { JsonPath = Path.GetFullPath(value) },
                ("--warm-up", _, > 0) => settings with { WarmUpSeconds = number },
                ("--against", not null, _) when File.Exists(value) => settings with { Against = Path.GetFullPath(value) },
                ("--file-system", not null, _) when value.Split(',').All(DriveMounts.FileSystems.Contains) =>
                    settings with { FileSystems = value.Split(',') },
                _ => null,
            };
            if (next is null)
            {
                Console.Error.WriteLine($"{option} {value}: there is no such option, or it cannot have this value.");
                return null;
            }

            settings = next;
        }

        return settings;
    }
}
