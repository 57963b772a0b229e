using System.Globalization;
using Cairn.Swarm;

// Exit codes: 0 every seed passed, 1 a violation, 2 wrong usage, 3 a mutation was not caught.
return args switch
{
    ["swarm", .. string[] rest] when SwarmArguments.TryParse(rest, out SwarmArguments? arguments) => SwarmCommand.Run(arguments!),
    ["replay", string seed, .. string[] rest]
        when ulong.TryParse(seed, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
            && SwarmArguments.TryParse(rest, out SwarmArguments? arguments) => ReplayCommand.Run(number, arguments!),
    _ => Usage(),
};

static int Usage()
{
    Console.Error.WriteLine(
        """
        Runs seeds of the deterministic simulation.

          swarm --seeds 10000 [--start SEED] [--workload NAME] [--mutation NAME]
              Runs many seeds on two threads. With a mutation: until one seed catches it.
              The first seed is that of --start, or else that of CAIRN_SIM_SEED, or else random.
          replay SEED [--workload NAME] [--mutation NAME] [--trace 200]
              Runs one seed twice, checks that both runs are the same, and prints its end.

        Workloads: store (unless named), origins, links, elastic, drive, members, cluster, elastic-cluster, documents, tables, sites,
        cluster-sites, memory, memory-links, safety, recode, recode-cluster, recovery, sources.
        Mutations: see docs/internals/simulation.md.
        """);
    return 2;
}
