using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Mirror;

/// <summary>Makes the target's objects equal to the current objects of the source, with the engine of <c>cairn sync</c>.</summary>
/// <remarks>
/// Invariants: a change only says which name to look at. What the source has at that moment decides, so neither the order nor the
/// age of the changes matters. The exception is a source whose history went back; see <see cref="NewerCopies"/>.
/// Failure: an object that fails is named and left out; many failures end the call.
/// </remarks>
internal sealed class BucketMirror : IDisposable
{
    /// <summary>Each object in transit needs up to two connections to the source, and a client has 64.</summary>
    private const int Concurrency = 16;

    private readonly TransferOptions _options;
    private readonly MirrorReport _report;
    private readonly BucketTree _source;
    private readonly BucketTree _target;
    private NewerCopies? _newerCopies;

    public BucketMirror(S3Location source, S3Location target, TransferOptions options, TextWriter output)
    {
        _options = options with { Concurrency = Concurrency };
        _report = new MirrorReport(output);
        _source = new BucketTree(source, "", _options, _report) { Url = "" };
        _target = new BucketTree(target, "", _options, _report) { Url = "" };
        _target.RecordSourceETags();
    }

    public bool Deletes { get; init; }

    public DeletionGuard Guard { get; init; }

    public bool HasFailed => _report.Failures > 0;

    /// <summary>Whether the last comparison has left objects in the target that it should have deleted.</summary>
    public bool OwesDeletions { get; private set; }

    /// <summary>Asks the guard before anything is copied, so that --watch does not keep running with a mistyped source.</summary>
    public async Task<string?> FindRefusalAsync(CancellationToken cancellationToken)
    {
        return Deletes ? Guard.FindRefusal(await CountFirstAsync(_source), await CountFirstAsync(_target)) : null;

        ValueTask<int> CountFirstAsync(BucketTree tree) =>
            tree.ListAsync(isSorted: false, cancellationToken).Where(entry => !entry.IsFolderMarker).Take(1).CountAsync(cancellationToken);
    }

    /// <summary>Makes the mirror keep the copies that are newer than a restored source, as one that runs unattended must.</summary>
    /// <param name="advice">The sentences that say how to resolve such keys.</param>
    public void HoldBackNewerCopies(string advice)
    {
        _report.HoldAdvice = advice;
        _newerCopies = new NewerCopies(_source.Location, _target.Location, _report);
    }

    /// <summary>Reads the gaps in the source's history. A new gap calls for a comparison.</summary>
    public Task<HistoryGap[]> ReadGapsAsync(CancellationToken cancellationToken) =>
        _newerCopies?.RefreshAsync(cancellationToken) ?? Task.FromResult<HistoryGap[]>([]);

    /// <summary>Lists both sides, and copies or deletes what differs.</summary>
    /// <returns>The keys of the source that failed.</returns>
    public async Task<string[]> CompareAsync(CancellationToken cancellationToken)
    {
        _report.TakeFailedNames();
        TreeSync sync = new(_source, _target, _options, _report)
        {
            Deletes = Deletes,
            Guard = Guard,
            Rule = SyncRule.SourceETag,
            HoldsBackAsync = (original, copy, token) => _newerCopies?.HoldsBackAsync(original, copy, token) ?? Task.FromResult(false),
        };
        await sync.RunAsync(cancellationToken);
        OwesDeletions = sync.OwesDeletions;
        return TakeFailedKeys();
    }

    /// <summary>Copies or deletes the keys of the source that have changed.</summary>
    /// <param name="keys">The keys.</param>
    /// <param name="areLogged">Whether the change log has just named them, which shows that a missing one was deleted.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    /// <returns>The keys of the source that failed.</returns>
    public async Task<string[]> ApplyAsync(IEnumerable<string> keys, bool areLogged, CancellationToken cancellationToken)
    {
        // The marker of the prefix itself has an empty name, and a request without a key would address the bucket.
        string prefix = _source.Location.Prefix;
        IEnumerable<string> names = keys.Distinct()
            .Where(key => key.Length > prefix.Length && key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(key => key[prefix.Length..]);
        _report.TakeFailedNames();
        await new EntryWorkers(Concurrency, _report).RunAsync(
            names.ToAsyncEnumerable(), name => name, (name, token) => ApplyAsync(name, areLogged, token), cancellationToken);
        return TakeFailedKeys();
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
    }

    private string[] TakeFailedKeys() => [.. _report.TakeFailedNames().Select(name => _source.Location.Prefix + name)];

    private async Task ApplyAsync(string name, bool isLogged, CancellationToken cancellationToken)
    {
        TreeEntry entry = new(name, 0, DateTimeOffset.MaxValue);
        try
        {
            entry = await _source.StatAsync(name, cancellationToken);
        }
        catch (FileNotFoundException)
        {
            // The response to a HEAD has no error code, so the GET below decides whether the object is gone.
        }
        catch (S3Exception denied) when (_source.TrySkipInventory(name, denied))
        {
            return;
        }

        // A change of tags or of a master key names a key although its content is still the restored one.
        if (_newerCopies is not null && await _newerCopies.HoldsBackAsync(name, entry.ModifiedAt, cancellationToken))
        {
            return;
        }

        try
        {
            await new TreeCopy(_source, _target, _options, _report).CopyAsync(entry, name, cancellationToken);
        }
        catch (S3Exception missing) when (missing.Code == "NoSuchKey")
        {
            // Only this code means that the object is gone. A 404 from a missing bucket or a proxy must not empty the target.
            if (Deletes && (isLogged || _newerCopies is null || !await _newerCopies.HoldsBackAsync(name, null, cancellationToken)))
            {
                await _target.DeleteAsync([entry], cancellationToken);
            }
        }
    }
}
