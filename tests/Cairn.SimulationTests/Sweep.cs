using System.Text.RegularExpressions;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Runs a test under many seeds.</summary>
/// <remarks>Tests of the suite "sim" take fresh seeds. All others start at 0, so that CI is deterministic.</remarks>
internal static class Sweep
{
    /// <summary>
    /// Any change to the code reshuffles the seeds. The rarest mutation shows in about one seed of 150, so a search of this length
    /// misses it less than once in a hundred million runs.
    /// </summary>
    private const ulong MaxSearchedSeeds = 3_000;

    private static bool IsLongRun =>
        TestContext.Current.Test!.Traits.GetValueOrDefault("suite")?.Contains("sim") == true;

    private static ulong FirstSeed => IsLongRun ? FreshSeeds.First : 0;

    /// <summary>Runs seeds in parallel. The first failure is shown in full, and the others in one line each.</summary>
    public static void Pass(ulong seeds, Action<ulong> run) => PassFrom(FirstSeed, seeds, run);

    /// <summary>Runs the same seeds in every suite, for a limit that a randomized protocol only usually meets.</summary>
    public static void PassFixed(ulong seeds, Action<ulong> run) => PassFrom(0, seeds, run);

    private static void PassFrom(ulong firstSeed, ulong seeds, Action<ulong> run)
    {
        var (failures, _, excuses) = SeedSweep.Run(firstSeed, seeds, failureLimit: 10, run);
        if (failures.Count > 0)
        {
            (ulong seed, SimulationFailure first) = failures.First();
            string all = string.Join('\n', failures.Values.Select(Summarize));
            Assert.Fail($"{DescribeReplay(seed)}\n{first.Message}{all}");
        }

        if (excuses.FindExcesses() is [_, ..] excesses)
        {
            Assert.Fail($"{string.Join('\n', excesses)}\nThe sweep fails. {DescribeCommand(firstSeed)}");
        }
    }

    /// <summary>Runs seeds in order, for tests that share state between seeds or assert outside a world.</summary>
    public static void PassInOrder(ulong seeds, Action<ulong> run)
    {
        ulong first = FirstSeed;
        for (ulong seed = first; seed - first < seeds; seed++)
        {
            try
            {
                run(seed);
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException(DescribeReplay(seed), failure);
            }
        }
    }

    /// <summary>Tries seeds until one shows the violation that a mutation must cause.</summary>
    /// <remarks>The search always starts at 0, so that its outcome and its cost depend only on the code.</remarks>
    /// <param name="run">Runs one seed with a mutation.</param>
    /// <param name="finding">A pattern for the first line of the violation. Other violations are skipped.</param>
    public static void Catch(Action<ulong> run, string finding)
    {
        Assert.DoesNotMatch(finding, "");
        string? other = null;
        var (failures, seeds, _) = SeedSweep.Run(0, MaxSearchedSeeds, failureLimit: 1, seed =>
        {
            try
            {
                run(seed);
            }
            catch (SimulationFailure failure) when (!Regex.IsMatch(Summarize(failure), finding))
            {
                other = failure.Message;
            }
        });
        Assert.True(failures.Count > 0, $"None of {seeds} seeds finds '{finding}'. Other finding: {other ?? "none"}");
        TestContext.Current.TestOutputHelper?.WriteLine($"Caught by {Summarize(failures.Values.First())}");
    }

    private static string Summarize(SimulationFailure failure) =>
        $"seed {failure.Seed}: {failure.Reason.Split('\n')[0]}";

    private static string DescribeReplay(ulong seed) => $"Seed {seed} fails. {DescribeCommand(seed)}";

    private static string DescribeCommand(ulong seed)
    {
        ITestContext test = TestContext.Current;
        string variable = IsLongRun ? $"{FreshSeeds.Variable}={seed} " : "";
        return $"To replay it: {variable}dotnet run --project tests/Cairn.SimulationTests "
            + $"-c Release -- -method {test.TestClass!.TestClassName}.{test.TestMethod!.MethodName}";
    }
}
