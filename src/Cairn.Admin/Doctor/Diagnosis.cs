using System.Globalization;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Primitives.Memory;

namespace Cairn.Admin.Doctor;

/// <summary>Turns the facts of all nodes into findings. Each finding says what is wrong and what to do.</summary>
internal static class Diagnosis
{
    public const string Bad = "bad";
    public const string Warn = "warn";

    /// <summary>NTP keeps clocks within milliseconds, so a clock that is this far off is not being set.</summary>
    private const double DriftSeconds = 2;

    /// <summary>From here on the node tells balancers that it is not ready.</summary>
    private const double SkewSeconds = 300;

    /// <summary>Far above the round trip between the zones of one region.</summary>
    private const double SlowLinkMs = 50;

    /// <summary>Each connection, each shard being read and each file of an index takes a descriptor.</summary>
    private const long LeastOpenFiles = 16_384;

    private const double OpenFileShare = 0.8;

    /// <param name="machines">What each node reports about itself.</param>
    /// <param name="settings">The settings of each node.</param>
    /// <param name="missing">The nodes that could not be examined.</param>
    /// <param name="verdict">The advice of the verdict, which adds the findings about the store as a whole.</param>
    public static DoctorCheck[] Compute(
        IReadOnlyList<MachineReport> machines,
        IReadOnlyList<NodeSettings> settings,
        IReadOnlyList<MissingNode> missing,
        IReadOnlyList<Advice> verdict)
    {
        // The doctor has its own, more detailed findings about nodes, links and clocks.
        IEnumerable<Advice> ofStore = verdict.Where(advice => advice.Code is not ("nodeAway" or "linkDown" or "clock")
            && !(advice.Code == SafetyAdvice.Unknown && missing.Any(node => node.Node == advice.Subject)));
        IEnumerable<Advice> all = machines.SelectMany(machine => machine.Advice).Concat(ofStore);
        ILookup<string, Advice> told = all.Distinct().ToLookup(advice => advice.Code switch
        {
            "certificate" => "certificates",
            "driveFailing" or "driveFull" or "dataLost" or "dataUnreadable" => "drives",
            "replicationFailing" or "eventsFailing" or "tablesFailing" or "backupFailing" or "expiryWaits" => "services",
            "resourceLow" or "resourceExhausted" => "limits",
            SafetyAdvice.NoRedundancy or SafetyAdvice.Unknown or "keyMissing" or "healing" => "safety",
            "codeChanging" or "codeChangePaused" or "codeChangeStuck" or "codeOutgrown" => "safety",
            "diskShared" => "mounts",
            NetworkAdvice.DriveSlow => "network",
            _ => "nodes",
        });
        return
        [
            new("safety", [.. told["safety"]]),
            new("nodes", [.. FindAway(missing, verdict), .. FindVersions(machines), .. told["nodes"]]),
            new("clocks", [.. machines.SelectMany(FindClock)]),
            new("network", [.. machines.SelectMany(machine => FindLinks(machine, missing)), .. told["network"]]),
            new("drives", [.. told["drives"]]),
            new("mounts", [.. machines.SelectMany(MountRules.FindInMounts), .. told["mounts"]]),
            new("file systems", [.. machines.SelectMany(MountRules.FindInFileSystems)]),
            new("limits", [.. machines.SelectMany(FindLimits), .. told["limits"]]),
            new("memory", [.. machines.SelectMany(FindMemory)]),
            new("certificates", [.. told["certificates"]]),
            new("services", [.. told["services"]]),
            new("settings", [.. SettingRules.Find(settings)]),
        ];
    }

    /// <returns>Such as "eu on node1, node2; us on node3".</returns>
    public static string Describe(ILookup<string, string> nodesByValue) =>
        string.Join("; ", nodesByValue.Select(nodes => $"{nodes.Key} on {string.Join(", ", nodes)}"));

    // The verdict explains why a node of an unsupported release is missing.
    private static IEnumerable<Advice> FindAway(IReadOnlyList<MissingNode> missing, IReadOnlyList<Advice> verdict) =>
        from node in missing
        where !verdict.Any(advice => advice.Code == SafetyAdvice.NodeOlder && advice.Subject == node.Node)
        select new Advice(
            "nodeAway", node.Node, "The node is not responding and was not examined. Start it, or check its power and network.", Bad);

    private static IEnumerable<Advice> FindVersions(IReadOnlyList<MachineReport> machines)
    {
        if (machines.ToLookup(machine => machine.Version, machine => machine.Node) is { Count: > 1 } versions)
        {
            yield return new Advice(
                "versionsDiffer", "Versions", $"The nodes run different versions: {Describe(versions)}. Finish the upgrade.", Warn);
        }
    }

    private static IEnumerable<Advice> FindClock(MachineReport machine)
    {
        if (machine.ClockDeviationSeconds is { } ahead && Math.Abs(ahead) > DriftSeconds)
        {
            yield return new Advice(
                "clock",
                machine.Node,
                $"The node's clock is {Round(Math.Abs(ahead))} s {(ahead > 0 ? "ahead of" : "behind")} the median of all clocks. "
                    + "Enable NTP (timedatectl set-ntp true).",
                Math.Abs(ahead) > SkewSeconds ? Bad : Warn);
        }
    }

    // A node that answers nobody has its own finding.
    private static IEnumerable<Advice> FindLinks(MachineReport machine, IReadOnlyList<MissingNode> missing) =>
        from link in machine.RoundTripsMs
        where link.Value is null or > SlowLinkMs && missing.All(node => node.Node != link.Key)
        let subject = $"{machine.Node} to {link.Key}"
        select link.Value is { } ms
            ? new Advice(
                "linkSlow",
                subject,
                $"A round trip takes {Round(ms)} ms. Check the network and the load on both nodes. {NetworkAdvice.Measure}",
                Warn)
            : new Advice(
                "linkDown",
                subject,
                "Both nodes are running, but their link is down. Check the firewall and routing for the cluster port. "
                    + $"An overloaded link can also seem to be down. {NetworkAdvice.Measure}",
                Bad);

    private static IEnumerable<Advice> FindLimits(MachineReport machine)
    {
        if (machine.OpenFileLimit is { } limit && (limit < LeastOpenFiles || machine.OpenFiles > limit * OpenFileShare))
        {
            yield return new Advice(
                "openFiles",
                machine.Node,
                $"The node has {machine.OpenFiles} files open, and its limit is {limit}. "
                    + "Raise the limit (LimitNOFILE=1048576 with systemd).",
                Warn);
        }
    }

    private static IEnumerable<Advice> FindMemory(MachineReport machine)
    {
        if (machine.Memory is not { } memory)
        {
            yield break;
        }

        const string Remedy = "Raise --memory, or the memory limit of the node's container or service.";
        bool hasTables = memory.Shares.Any(share => share is { Name: MemoryExposition.Queries, CapacityBytes: > 0 });
        long minimum = hasTables ? MemoryBudget.MinBytesWithTables : MemoryBudget.MinBytes;
        if (memory.LimitBytes < minimum)
        {
            yield return new Advice(
                "memorySmall",
                machine.Node,
                $"The node has {memory.LimitBytes >> 20} MiB of memory but needs {minimum >> 20} MiB"
                + $"{(hasTables ? " with tables" : "")}. {Remedy}",
                memory.LimitBytes < MemoryBudget.MinBytes ? Bad : Warn);
        }

        string[] refused = [.. memory.Shares.Where(share => share.Refused > 0).Select(share => $"{share.Name}: {share.Refused}")];
        if (refused.Length > 0)
        {
            yield return new Advice(
                "memoryRefusals",
                machine.Node,
                $"The node has rejected requests for lack of memory since it started ({string.Join(", ", refused)}). {Remedy}",
                Warn);
        }
    }

    private static string Round(double value) => value.ToString("F0", CultureInfo.InvariantCulture);
}
