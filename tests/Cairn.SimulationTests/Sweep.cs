using System.Text.RegularExpressions;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>What a test says about many seeds.</summary>
internal static class Sweep
{
    /// <summary>
    /// Any change to the code reshuffles the seeds. The rarest mutation shows in about one seed of 150, so a search of this length
    /// misses it less than once in a hundred million runs.
    /// </summary>
    private const ulong MaxSearchedSeeds = 3_000;

    /// <summary>No seed breaks a rule; otherwise the first one is shown whole and the others by name.</summary>
    public static void Pass(ulong seeds, Action<ulong> run)
    {
        (SortedDictionary<ulong, SimulationFailure> failures, _) = SeedSweep.Run(0, seeds, failureLimit: 10, run);
        Assert.True(
            failures.Count == 0,
            failures.Values.FirstOrDefault()?.Message
            + string.Join('\n', failures.Select(f => $"seed {f.Key}: {f.Value.Reason.Split('\n')[0]}")));
    }

    /// <summary>Tries seeds until one breaks a rule.</summary>
    /// <param name="run">Runs one seed with a mutation.</param>
    /// <param name="finding">A pattern that the reason of the failure must match. The search goes on past other failures.</param>
    public static void Catch(Action<ulong> run, string finding = "")
    {
        string? other = null;
        (SortedDictionary<ulong, SimulationFailure> failures, ulong seeds) = SeedSweep.Run(0, MaxSearchedSeeds, failureLimit: 1, seed =>
        {
            try
            {
                run(seed);
            }
            catch (SimulationFailure failure) when (!Regex.IsMatch(failure.Reason, finding))
            {
                other = failure.Message;
            }
        });
        Assert.True(failures.Count > 0, $"None of {seeds} seeds catches the mutation. Other finding: {other ?? "none"}");
        TestContext.Current.TestOutputHelper?.WriteLine($"Seed {failures.Keys.First()} catches the mutation.");
    }
}
