using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Members;
using Cairn.TestSupport.Simulation.Recoding;
using Cairn.TestSupport.Simulation.Recovery;
using Cairn.TestSupport.Simulation.Safety;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Tables;

namespace Cairn.Swarm;

/// <summary>Runs one seed of a workload.</summary>
internal static class SeedRunner
{
    /// <summary>Of all runs that passed.</summary>
    public static OutcomeCounts Outcomes { get; } = new();

    /// <returns>The world after its end; its trace hash tells two runs apart.</returns>
    /// <exception cref="SimulationFailure">A rule was broken.</exception>
    public static World Run(ulong seed, SwarmArguments arguments, int traceWindow)
    {
        var world = new World(seed, new WorldOptions { TraceWindow = traceWindow });
        if (arguments.Workload == "drive")
        {
            DriveRun.Run(world);
        }
        else if (arguments.Workload == "members")
        {
            MembersRun.Run(world);
        }
        else if (arguments.Workload == "tables")
        {
            TablesRun.Run(world, TableMutation.None);
        }
        else if (arguments.Workload == "sources")
        {
            SourcesRun.Run(world, TableMutation.None);
        }
        else if (arguments.Workload is "sites" or "cluster-sites")
        {
            SitesRun.Run(world, arguments.SiteMutation, hasCluster: arguments.Workload == "cluster-sites");
        }
        else
        {
            OutcomeCounts outcomes = arguments.Workload switch
            {
                "recode" => RecodeRun.Run(world, arguments.Mutation),
                "recode-cluster" => ClusterRun.Run(world, arguments.Mutation, changesCode: true),
                "recovery" => RecoveryRun.Run(world, arguments.Mutation),
                "safety" => SafetyRun.Run(world, arguments.Mutation),
                "cluster" or "elastic-cluster" or "documents" => ClusterRun.Run(
                    world,
                    arguments.Mutation,
                    isElastic: arguments.Workload == "elastic-cluster",
                    hasDocuments: arguments.Workload == "documents"),
                _ => StoreRun.Run(
                    world,
                    arguments.Mutation,
                    isLinked: arguments.Workload is "links" or "memory-links",
                    isElastic: arguments.Workload == "elastic",
                    hasOrigins: arguments.Workload == "origins",
                    hasMemoryFaults: arguments.Workload is "memory" or "memory-links"),
            };
            lock (Outcomes)
            {
                Outcomes.Add(outcomes);
            }
        }

        return world;
    }
}
