using Cairn.Tables.Iceberg;

namespace Cairn.Tables.Keys;

/// <summary>The usable runs of one table, as of one listing.</summary>
internal sealed class RunSet
{
    private readonly Dictionary<string, KeyRun> _owners = [];

    /// <param name="scheme">How the table's keys are hashed.</param>
    /// <param name="runs">The runs with that scheme.</param>
    /// <param name="useless">The keys of the runs that are damaged or have another scheme.</param>
    public RunSet(string scheme, IEnumerable<KeyRun> runs, IReadOnlyList<string> useless)
    {
        // The result of a merge hides its inputs.
        Runs = [.. runs.OrderByDescending(run => run.Header.Files.Count).ThenByDescending(run => run.Key, StringComparer.Ordinal)];
        (Scheme, Useless) = (scheme, useless);
        foreach (KeyRun run in Runs)
        {
            foreach (string file in run.Header.Files)
            {
                _owners.TryAdd(file, run);
            }
        }
    }

    public string Scheme { get; }

    public IReadOnlyList<KeyRun> Runs { get; }

    public IReadOnlyList<string> Useless { get; }

    public long SizeBytes => _owners.Keys.Sum(file => 2L * (file.Length + 40));

    /// <summary>Returns the one run that answers for a file, or null if none covers it.</summary>
    public KeyRun? FindOwner(DataFile file) => FindOwner(file.Identity);

    public KeyRun? FindOwner(string identity) => _owners.GetValueOrDefault(identity);
}
