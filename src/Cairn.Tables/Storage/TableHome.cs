using System.Text;
using Cairn.Primitives.Scheduling;

namespace Cairn.Tables.Storage;

/// <summary>Decides whether the bucket is the home of its tables, or a copy that another tool may still be filling.</summary>
/// <remarks>
/// Purpose: the tables of a copy rest. A flush, a compaction or a sweep would make the copy differ from its source, and
/// the next run of the tool would then mix two histories.
/// Invariant: the mark names the bucket to which a client has last written. A tool copies it like any other object, so
/// it names another bucket in every copy. Without an ID, only the metadata that a tool adds shows a copy.
/// Concurrency: any thread. See: docs/design/tables.md.
/// </remarks>
internal sealed class TableHome(TableEnvironment parts)
{
    // Each job asks before its step, and the jobs that run together share one read.
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(1);

    private static readonly string[] CatalogKeys = [StoreKeys.Roots, StoreKeys.Names, StoreKeys.Sources];

    private readonly AsyncLock _turn = new();
    private volatile bool _isHome;
    private volatile bool _isCopy;
    private volatile bool _hasStoredResults;
    private volatile Tuple<long>? _readAt;

    /// <summary>Whether this process has stored the pages of a result, which it must delete even in a copy.</summary>
    public bool HasStoredResults => _hasStoredResults;

    private bool IsFresh => _readAt is { } last && parts.Time.GetElapsedTime(last.Item1) < Freshness;

    /// <summary>Returns whether the bucket holds tables that must rest.</summary>
    public async Task<bool> IsCopyAsync(CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await _turn.AcquireAsync(cancellationToken);
        if (!IsFresh)
        {
            await RefreshAsync(cancellationToken);
            _readAt = Tuple.Create(parts.Time.GetTimestamp());
        }

        return _isCopy;
    }

    /// <summary>Call this before a put. Background work rests in a copy, so a change of a table there is a client's.</summary>
    public Task NotePutAsync(string key, CancellationToken cancellationToken)
    {
        if (key.StartsWith(StoreKeys.Results, StringComparison.Ordinal))
        {
            _hasStoredResults = true;
        }

        // Rows need a flush even if the mark has just been replaced. A commit may also be the end of a compaction that
        // began before that, so it does not look at the mark again.
        bool claims = key.StartsWith(StoreKeys.Log, StringComparison.Ordinal)
            ? !_isHome || !IsFresh
            : !_isHome && Array.Exists(CatalogKeys, prefix => key.StartsWith(prefix, StringComparison.Ordinal));
        return claims ? ClaimAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Makes this bucket the home of its tables.</summary>
    public async Task ClaimAsync(CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await _turn.AcquireAsync(cancellationToken);
        if (_isHome && IsFresh)
        {
            return;
        }

        string name = await parts.IdentifyBucketAsync(cancellationToken);
        if (!IsCurrent(await parts.Store.ReadAsync(StoreKeys.Home, cancellationToken), name))
        {
            await PutAsync(name, PutCondition.None, cancellationToken);

            // The put may have created the bucket, which had no ID before.
            string created = await parts.IdentifyBucketAsync(cancellationToken);
            if (created != name)
            {
                await PutAsync(created, PutCondition.None, cancellationToken);
            }
        }

        _isCopy = false;
        _isHome = true;
        _readAt = Tuple.Create(parts.Time.GetTimestamp());
    }

    private static string? NameIn(StoredObject? mark) => mark is null ? null : Encoding.UTF8.GetString(mark.Content);

    private static bool IsCurrent(StoredObject? mark, string name) => name.Length > 0 ? NameIn(mark) == name : mark is { IsCopied: false };

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        StoredObject? mark = await parts.Store.ReadAsync(StoreKeys.Home, cancellationToken);
        StoredObject? evidence = mark ?? await ReadLastChangeAsync(cancellationToken);
        if (evidence is null)
        {
            _isHome = false;
            _isCopy = false;
            return;
        }

        // Earlier releases write no mark, and a restore of one of their backups removes it. Other servers report no ID.
        string name = await parts.IdentifyBucketAsync(cancellationToken);
        bool isHome = name.Length > 0 && NameIn(mark) is { Length: > 0 } marked ? marked == name : _isHome || !evidence.IsCopied;
        _isCopy = !isHome;
        _isHome = isHome;
        if (isHome && !IsCurrent(mark, name))
        {
            try
            {
                await PutAsync(name, PutCondition.Unchanged(mark?.ETag), cancellationToken);
            }
            catch (TableException failure) when (failure.Error == TableError.Unavailable)
            {
                // A full bucket still needs its maintenance, and the next refresh repeats the put.
            }
        }
    }

    /// <summary>Reads a root that has changed recently. Returns null if the bucket has neither tables nor views.</summary>
    private async Task<StoredObject?> ReadLastChangeAsync(CancellationToken cancellationToken)
    {
        StorePage names = await parts.Store.ListAsync(StoreKeys.Names, "", cancellationToken);
        if (names.Objects.Count == 0)
        {
            return null;
        }

        StorePage roots = await parts.Store.ListAsync(StoreKeys.Roots, "", cancellationToken);
        ListedObject last = (roots.Objects.Count > 0 ? roots : names).Objects.MaxBy(item => item.Modified)!;
        return await parts.Store.ReadAsync(last.Key, cancellationToken);
    }

    private Task<string?> PutAsync(string name, PutCondition condition, CancellationToken cancellationToken) =>
        parts.PutPatientlyAsync(StoreKeys.Home, Encoding.UTF8.GetBytes(name), condition, cancellationToken);
}
