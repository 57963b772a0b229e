using System.Collections.Concurrent;
using System.Text;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Refuses writes that would take a bucket or its account beyond its quota.</summary>
/// <remarks>
/// A bucket holds what was counted last, and what this node has admitted since. What other nodes have admitted since is not known.
/// Concurrency: any caller.
/// See: docs/design/usage.md.
/// </remarks>
internal sealed class QuotaGuard(StoreEngine engine, UsageCatalog usage, BucketCatalog buckets)
{
    private readonly ConcurrentDictionary<BucketId, QuotaLedger> _ledgers = new();
    private readonly ConcurrentDictionary<string, AccountLedger> _accounts = new(StringComparer.Ordinal);

    /// <summary>Whether so many bytes would fit now.</summary>
    /// <returns>None, QuotaExceeded, AccountQuotaExceeded or a quorum error.</returns>
    public async ValueTask<ObjectError> CheckAsync(BucketDescription bucket, long bytes, WriteQuota quota)
    {
        ObjectError error = (await AdmitAsync(bucket.Id, bytes, quota.BucketBytes, reserves: false)).Error;
        return error == ObjectError.None && quota.AccountBytes > 0
            ? (await AdmitToAccountAsync(bucket.Owner, bytes, quota.AccountBytes, reserves: false)).Error
            : error;
    }

    /// <summary>Makes a write if its bytes fit, and holds their room meanwhile.</summary>
    public async ValueTask<ObjectResult<PutReceipt>> WriteAsync(
        BucketDescription bucket, string key, long bytes, WriteQuota quota, Func<ValueTask<ObjectResult<PutReceipt>>> write)
    {
        ObjectResult<QuotaLedger> ledger = await AdmitAsync(bucket.Id, bytes, quota.BucketBytes, reserves: true);
        if (!ledger.IsOk)
        {
            return ledger.Error;
        }

        Ballot? stamp = null;
        ObjectResult<PutReceipt> written = ObjectError.OutcomeUnknown;
        AccountLedger? account = null;
        try
        {
            if (quota.AccountBytes > 0)
            {
                ObjectResult<AccountLedger> admitted = await AdmitToAccountAsync(bucket.Owner, bytes, quota.AccountBytes, reserves: true);
                if (!admitted.IsOk)
                {
                    return admitted.Error;
                }

                account = admitted.Value;
            }

            stamp = engine.Clock.Next();
            written = await write();
            return written;
        }
        finally
        {
            ledger.Value.Release(
                Encoding.UTF8.GetBytes(key), bytes, written.IsOk ? stamp : null, replaces: bucket.Versioning != BucketVersioning.Enabled);
            account?.Release(bytes, written.IsOk);
        }
    }

    private async ValueTask<ObjectResult<QuotaLedger>> AdmitAsync(BucketId bucket, long bytes, long quota, bool reserves)
    {
        // An operator may have ended the counting, without which the quota would not hold.
        ObjectResult<RangeTable> table = await usage.KeepAsync(CancellationToken.None) is null
            ? await usage.EnsureTableAsync(bucket, CancellationToken.None)
            : ObjectError.ReadQuorumLost;
        if (!table.IsOk)
        {
            return table.Error;
        }

        DateTimeOffset now = engine.Environment.Time.GetUtcNow();
        if (!_ledgers.TryGetValue(bucket, out QuotaLedger? ledger))
        {
            foreach (KeyValuePair<BucketId, QuotaLedger> idle in _ledgers.Where(other => other.Value.IsIdle(now)))
            {
                _ledgers.TryRemove(idle);
            }

            ledger = _ledgers.GetOrAdd(bucket, new QuotaLedger());
        }

        return ledger.Fits(table.Value, bytes, quota > 0 ? quota : long.MaxValue, reserves, now) ? ledger : ObjectError.QuotaExceeded;
    }

    private async ValueTask<ObjectResult<AccountLedger>> AdmitToAccountAsync(string owner, long bytes, long quota, bool reserves)
    {
        AccountLedger ledger = _accounts.GetOrAdd(owner, static (_, time) => new AccountLedger(time), engine.Environment.Time);
        ObjectError error = await ledger.RefreshAsync(() => SumAsync(owner));
        if (error != ObjectError.None)
        {
            return error;
        }

        return ledger.Fits(bytes, quota, reserves) ? ledger : ObjectError.AccountQuotaExceeded;
    }

    private async ValueTask<ObjectResult<long>> SumAsync(string owner)
    {
        ObjectResult<List<BucketDescription>> all = await buckets.ListAllAsync(CancellationToken.None);
        if (!all.IsOk)
        {
            return all.Error;
        }

        long bytes = 0;
        foreach (BucketDescription bucket in all.Value.Where(bucket => bucket.Owner == owner))
        {
            ObjectResult<RangeTable> table = await usage.EnsureTableAsync(bucket.Id, CancellationToken.None);
            if (!table.IsOk)
            {
                return table.Error;
            }

            bytes += _ledgers.TryGetValue(bucket.Id, out QuotaLedger? ledger)
                ? ledger.Measure(table.Value, engine.Environment.Time.GetUtcNow())
                : table.Value.Totals.Bytes;
        }

        return bytes;
    }
}
