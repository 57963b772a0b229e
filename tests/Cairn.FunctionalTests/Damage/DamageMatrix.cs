using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>Damages every kind of file of a stopped store in every way, on the real index and log, and starts its node again.</summary>
/// <remarks>
/// Purpose: there are four stores, with one drive or four, whose node was stopped or killed. Each runs its cases one after the other,
/// and the test fails at the end with all cases that have failed.
/// Not checked: damage to a running node, clusters, a log outside its drive, and the copies of secrets on a container's drives.
/// </remarks>
internal sealed class DamageMatrix(ulong seed, ITestOutputHelper output)
{
    private const string CasesVariable = "CAIRN_DAMAGE_CASES";
    private const int ReportedLines = 8;

    private readonly ConcurrentQueue<string> _failures = [];
    private int _caseCount;

    /// <summary>Chooses among the cases of each store.</summary>
    public required Func<DamageCase[], IEnumerable<DamageCase>> Select { get; init; }

    /// <summary>Runs all cases of a scope, or those that match the regular expression in CAIRN_DAMAGE_CASES.</summary>
    public static Task RunScopeAsync(string scope, int driveCount, ITestOutputHelper output)
    {
        string wanted = Environment.GetEnvironmentVariable(CasesVariable) is { Length: > 0 } given ? given : ".*";
        DamageMatrix matrix = new(FreshSeeds.First, output)
        {
            Select = cases => cases.Where(damage => Regex.IsMatch(damage.Name, $"^(?={scope}/)({wanted})$")),
        };

        // A pattern that begins with a literal scope and ending needs only one store.
        Match ending = Regex.Match(wanted, $@"^{scope}/(stop|kill)/([^|()]|\([^()]*\))*$");
        return matrix.RunAsync(
            ending.Success ? [(driveCount, ending.Groups[1].Value == "kill")] : [(driveCount, false), (driveCount, true)]);
    }

    public async Task RunAsync(IEnumerable<(int DriveCount, bool IsKilled)> stores)
    {
        using PreparedStore other = new(driveCount: 1, CasePlanner.CreateRandom(seed, "another store"));
        await other.WriteAndStopAsync(round: 1);
        await Task.WhenAll(stores.Select(store => RunStoreAsync(store.DriveCount, store.IsKilled, other.Image)));
        Assert.True(_caseCount > 0, "No case was selected.");
        Assert.True(
            _failures.IsEmpty,
            $"{_failures.Count} of {_caseCount} cases failed. To repeat one, set CAIRN_SIM_SEED={seed} and {CasesVariable}=NAME, "
                + $"and run the class of its scope.\n{string.Join('\n', _failures.Order(StringComparer.Ordinal))}");
    }

    private async Task RunStoreAsync(int driveCount, bool isKilled, FolderImage otherStore)
    {
        using PreparedStore store = new(driveCount, CasePlanner.CreateRandom(seed, "contents"));
        await store.WriteAndStopAsync(round: 1);
        await store.WriteAndStopAsync(round: 2);
        if (isKilled)
        {
            await store.WriteAndKillAsync(round: 3);
        }
        else
        {
            await store.WriteAndStopAsync(round: 3);
        }

        foreach (DamageCase damage in Select([.. new CasePlanner(store, otherStore, seed).Plan(isKilled)]))
        {
            Interlocked.Increment(ref _caseCount);
            Trial trial = new(store, damage);
            var clock = Stopwatch.StartNew();
            try
            {
                await RunCaseAsync(trial);
                output.WriteLine($"passed {damage.Name} in {clock.Elapsed.TotalSeconds:f1} s");
            }
            catch (Exception failure)
            {
                string report = Describe(trial, damage, failure);
                output.WriteLine(report);
                _failures.Enqueue(report);
            }
        }
    }

    private static async Task RunCaseAsync(Trial trial)
    {
        string root = trial.Store.Folder.Root;
        trial.Store.Image.Write(root);
        Array.ForEach(trial.Files, file => file.Apply(root));
        if (trial.Files is [{ File: { Kind.Role: FileRole.Secret } secret }])
        {
            await SecretOracle.CheckAndRestoreAsync(trial, secret);
        }

        if (trial.Store.HasParity)
        {
            await ParityOracle.CheckAsync(trial);
        }
        else
        {
            await new SingleDriveOracle(trial, trial.Files.SingleOrDefault()).CheckAsync();
        }

        // Repairs create files of their own, which must be known too. The damaged file itself may have become unrecognizable.
        foreach (StoredFile left in FolderImage.Read(root).Files.Where(left => trial.Files.All(file => file.File.Name != left.Name)))
        {
            _ = left.Kind;
        }
    }

    private static string Describe(Trial trial, DamageCase damage, Exception failure)
    {
        IEnumerable<string> said = trial.Transcript.Lines
            .Where(line => !Regex.IsMatch(line, @"checked.* 0 damaged|^Read \d+ master keys"))
            .Distinct()
            .TakeLast(ReportedLines);
        IEnumerable<string> lines =
        [
            $"FAILED {damage.Name}",
            .. damage.Files.Select(file => $"{file}, which reaches {file.FindRecords(trial.Store.Contents.Records).Length} records"),
            failure is Xunit.Sdk.XunitException ? failure.Message : failure.ToString(),
            .. said.Select(line => $"> {line}"),
        ];
        return string.Join("\n  ", lines).Replace(trial.Store.Folder.Root + "/", "", StringComparison.Ordinal);
    }
}
