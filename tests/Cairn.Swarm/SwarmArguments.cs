using System.Globalization;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.Swarm;

/// <summary>Options of both commands.</summary>
internal sealed record SwarmArguments
{
    public ulong Seeds { get; init; } = 100;

    /// <summary>The first seed, or null for a fresh one.</summary>
    public ulong? Start { get; init; }

    public string Workload { get; init; } = "store";

    public StoreMutation Mutation { get; init; } = StoreMutation.None;

    public SiteMutation SiteMutation { get; init; }

    public string MutationName => SiteMutation == SiteMutation.None ? Mutation.Name : $"{SiteMutation}";

    /// <summary>Events shown by replay.</summary>
    public int Trace { get; init; } = 200;

    public static bool TryParse(string[] text, out SwarmArguments? arguments)
    {
        arguments = new SwarmArguments();
        for (int i = 0; i < text.Length; i += 2)
        {
            if (i + 1 == text.Length)
            {
                return false;
            }

            string value = text[i + 1];
            bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
            SwarmArguments? next = text[i] switch
            {
                "--seeds" when isNumber => arguments with { Seeds = (ulong)number },
                "--start" when ulong.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out ulong seed) =>
                    arguments with { Start = seed },
                "--trace" when isNumber && number > 0 => arguments with { Trace = number },
                "--workload" when value is "store" or "origins" or "links" or "elastic" or "drive" or "members" or "cluster"
                    or "elastic-cluster" or "documents" or "tables" or "sites" or "cluster-sites" or "memory" or "memory-links"
                    or "safety" or "recode" or "recode-cluster" or "recovery" or "sources" =>
                    arguments with { Workload = value },
                "--mutation" when StoreMutation.Find(value) is { } mutation => arguments with { Mutation = mutation },
                "--mutation" when Enum.TryParse(value, out SiteMutation mutation) => arguments with { SiteMutation = mutation },
                _ => null,
            };
            if (next is null)
            {
                return false;
            }

            arguments = next;
        }

        // A mutation of another workload would do nothing, and seem not to be caught.
        return arguments.Workload is "sites" or "cluster-sites"
            ? arguments.Mutation == StoreMutation.None
            : arguments.SiteMutation == SiteMutation.None;
    }
}
