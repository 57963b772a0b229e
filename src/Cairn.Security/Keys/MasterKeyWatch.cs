using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Jobs;
using Microsoft.Extensions.Logging;

namespace Cairn.Security.Keys;

/// <summary>Gives a node its master keys, and goes on looking at where they come from.</summary>
/// <remarks>
/// Steps of a look: (1) take the keys, if they have changed; (2) compare them with those that the store remembers; (3) make one where
/// there is none and none was ever used; (4) compare with the other nodes.
/// Invariants: no key is made while nobody can tell whether there was one: it would hide that the first one is lost.
/// Failure: whatever is wrong with the keys, the node serves what is not encrypted, and says what is lacking.
/// Concurrency: one look at a time.
/// </remarks>
/// <param name="source">Where the keys are.</param>
/// <param name="keyring">Gets them.</param>
/// <param name="rotation">Knows which keys the store remembers.</param>
/// <param name="jobs">Asks the other nodes.</param>
/// <param name="environment">For the name and the bytes of a new key.</param>
/// <param name="logger">Told what has changed, and what is wrong.</param>
public sealed class MasterKeyWatch(
    IMasterKeySource source,
    MasterKeyring keyring,
    MasterKeyRotation rotation,
    ClusterJobs jobs,
    StoreEnvironment environment,
    ILogger logger)
{
    /// <summary>Between two looks. A small file in the page cache costs nothing.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Looks from a change to the comparison of nodes: an operator gives them a new file one by one.</summary>
    private const int LooksToComparison = 60;

    private IReadOnlyList<MasterKeyDescription> _taken = [];
    private string? _problem;
    private bool _isChecked;
    private int _looksLeft;

    public async ValueTask LookAsync(CancellationToken cancellationToken)
    {
        Take(); // (1)
        if (!_isChecked)
        {
            ObjectResult<UsedMasterKeys> used = await rotation.SettleAsync(cancellationToken);
            _isChecked = used.IsOk;
            if (used is { IsOk: true, Value.Keys.Count: > 0 })
            {
                TellMissing(used.Value); // (2)
            }
            else if (used.IsOk && keyring.Current is null && _problem is null)
            {
                Make(); // (3)
            }
        }

        if (_looksLeft > 0 && --_looksLeft == 0)
        {
            await CompareAsync(cancellationToken); // (4)
        }
    }

    private void Take()
    {
        (IReadOnlyList<MasterKey> keys, string? problem) = source.Look();
        MasterKeyDescription[] described = [.. keys.Select(key => key.Description)];
        if (!_taken.SequenceEqual(described))
        {
            _taken = described;
            _isChecked = false;
            _looksLeft = LooksToComparison;
            keyring.Take(keys, source.Name);
            Log.Read(logger, source.Name, keys.Count, described[0].Name);
        }

        if (problem != _problem)
        {
            _problem = problem;
            keyring.Report(problem, source.Name);
            if (problem is not null && keyring.Current is null)
            {
                Log.NoKey(logger, problem);
            }
            else if (problem is not null)
            {
                Log.Stale(logger, problem);
            }
        }
    }

    private void Make()
    {
        byte[] key = new byte[SecretKey.SizeBytes];
        environment.Entropy.Fill(key);

        // The fingerprint keeps the name unique among sites that start on the same day.
        string fingerprint = new MasterKey("", key).Description.Fingerprint;
        string? reason = source.Make($"""
            # Master keys of a Cairn store, one a line. New objects are encrypted with the first one.
            # Keep a copy of this file in a safe place, not with the drives: without it encrypted objects are lost.
            cairn-{environment.Time.GetUtcNow():yyyy-MM-dd}-{fingerprint}:{Convert.ToBase64String(key)}

            """);
        if (reason is null)
        {
            Log.Made(logger, source.Name);
            Take();
        }
        else if (reason.Length > 0)
        {
            keyring.Report(reason, source.Name);
            Log.NotMade(logger, reason);
        }
    }

    private void TellMissing(UsedMasterKeys used)
    {
        foreach (UsedMasterKey key in keyring.FindMissing(used))
        {
            if (_taken.Any(present => present.Name == key.Name))
            {
                Log.Exchanged(logger, key.Name, key.Fingerprint, source.Name);
            }
            else
            {
                Log.Missing(logger, key.Name, key.Fingerprint, source.Name);
            }
        }
    }

    private async ValueTask CompareAsync(CancellationToken cancellationToken)
    {
        foreach (NodeJobs node in await jobs.AskAsync(cancellationToken))
        {
            if (node.MasterKeys is { } other && !_taken.ToHashSet().SetEquals(other.Keys))
            {
                IEnumerable<string> names = _taken.Except(other.Keys).Concat(other.Keys.Except(_taken)).Select(key => key.Name).Distinct();
                Log.Differ(logger, node.Node, string.Join(", ", names));
            }
        }
    }
}
