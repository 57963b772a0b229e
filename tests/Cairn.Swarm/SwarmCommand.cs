using System.Diagnostics;
using System.Globalization;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.Swarm;

/// <summary>Runs many seeds and reports what they found.</summary>
internal static class SwarmCommand
{
    private const int FailuresShown = 20;
    private const int TraceWindow = 60;
    private const int SeedsOfALine = 200;

    public static int Run(SwarmArguments arguments)
    {
        try
        {
            arguments = arguments with { Start = arguments.Start ?? FreshSeeds.First };
        }
        catch (FormatException invalid)
        {
            Console.Error.WriteLine(invalid.Message);
            return 2;
        }

        bool isHunt = arguments.MutationName != StoreMutation.None.Name;
        long started = Stopwatch.GetTimestamp();
        (SortedDictionary<ulong, SimulationFailure> failures, ulong seeds, ExcuseTally excuses) = SeedSweep.Run(
            arguments.Start.Value,
            arguments.Seeds,
            isHunt ? 1 : FailuresShown,
            seed => RunAndTell(seed, arguments, started));
        TimeSpan elapsed = Stopwatch.GetElapsedTime(started);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{arguments.Workload}, mutation {arguments.MutationName}: {seeds} seeds, {failures.Count} violations, "
            + $"{elapsed.TotalSeconds:F1} s, {elapsed.TotalMilliseconds / seeds:F1} ms per seed"));
        ShowOutcomes();
        excuses.WriteCounts(Console.Out);
        ShowFailures(arguments, failures);
        IReadOnlyList<string> excesses = excuses.FindExcesses();
        foreach (string excess in excesses)
        {
            Console.WriteLine($"{seeds} seeds from {arguments.Start}: {excess}");
        }

        return isHunt
            ? (failures.Count > 0 ? 0 : 3)
            : (failures.Count + excesses.Count == 0 ? 0 : 1);
    }

    // A search can take hours, and may be stopped before its end.
    private static void RunAndTell(ulong seed, SwarmArguments arguments, long started)
    {
        if (seed > arguments.Start && (seed - arguments.Start) % SeedsOfALine == 0)
        {
            Console.Error.WriteLine($"at seed {seed} after {(int)Stopwatch.GetElapsedTime(started).TotalSeconds} s");
        }

        try
        {
            SeedRunner.Run(seed, arguments, TraceWindow);
        }
        catch (SimulationFailure failure)
        {
            Console.Error.WriteLine($"seed {seed} fails: {failure.Reason.Split('\n')[0]}");
            throw;
        }
    }

    private static void ShowOutcomes()
    {
        foreach ((string outcome, long count) in SeedRunner.Outcomes.All)
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {outcome,-40} {count,10}"));
        }
    }

    private static void ShowFailures(SwarmArguments arguments, SortedDictionary<ulong, SimulationFailure> failures)
    {
        if (failures.Count == 0)
        {
            return;
        }

        Console.WriteLine(failures.First().Value.Message);
        foreach ((ulong seed, SimulationFailure failure) in failures)
        {
            Console.WriteLine($"seed {seed}: {failure.Reason.Split('\n')[0]}");
        }

        Console.WriteLine(
            "To replay the first: dotnet run --project tests/Cairn.Swarm -c Release -- "
            + $"replay {failures.First().Key} --workload {arguments.Workload} --mutation {arguments.MutationName}");
    }
}
