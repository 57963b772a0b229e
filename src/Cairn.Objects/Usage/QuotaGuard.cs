using System.Collections.Concurrent;
using System.Text;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Refuses writes that would exceed the quota of a bucket, or the storage limit of an account or an access key.</summary>
/// <remarks>
/// A bucket holds what was counted last, and what this node has admitted since. What other nodes have admitted since is not known.
/// Only parts are checked against the sums that include incomplete uploads, so a put never waits for a listing of parts.
/// Concurrency: any caller.
/// See: docs/design/usage.md.
/// </remarks>
internal sealed class QuotaGuard(StoreEngine engine, UsageCatalog usage, BucketCatalog buckets)
{
    private readonly ConcurrentDictionary<BucketId, QuotaLedger> _ledgers = new();
    private readonly ConcurrentDictionary<string, SumLedger> _accounts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SumLedger> _accountsWithParts = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<BucketId, SumLedger> _bucketsWithParts = new();

    /// <summary>Whether so many bytes would fit now.</summary>
    /// <returns>None, QuotaExceeded, KeyQuotaExceeded, AccountQuotaExceeded or a quorum error.</returns>
    public async ValueTask<ObjectError> CheckAsync(BucketDescription bucket, long bytes, WriteQuota quota)
    {
        ObjectError error = (await AdmitAsync(bucket.Id, bytes, quota, reserves: false)).Error;
        return error == ObjectError.None && quota.AccountBytes > 0
            ? (await AdmitToAccountAsync(bucket.Owner, bytes, quota.AccountBytes, reserves: false)).Error
            : error;
    }

    /// <summary>Makes a write if its bytes fit, and holds their room meanwhile.</summary>
    public async ValueTask<ObjectResult<PutReceipt>> WriteAsync(
        BucketDescription bucket, string key, long bytes, WriteQuota quota, Func<ValueTask<ObjectResult<PutReceipt>>> write)
    {
        ObjectResult<QuotaLedger> ledger = await AdmitAsync(bucket.Id, bytes, quota, reserves: true);
        if (!ledger.IsOk)
        {
            return ledger.Error;
        }

        Ballot? stamp = null;
        ObjectResult<PutReceipt> written = ObjectError.OutcomeUnknown;
        SumLedger? account = null;
        try
        {
            if (quota.AccountBytes > 0)
            {
                ObjectResult<SumLedger> admitted = await AdmitToAccountAsync(bucket.Owner, bytes, quota.AccountBytes, reserves: true);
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

    /// <summary>Whether a part of this size would fit now.</summary>
    public async ValueTask<ObjectError> CheckPartAsync(BucketDescription bucket, long bytes, WriteQuota quota)
    {
        ObjectError error = await CheckAsync(bucket, bytes, quota);
        return error == ObjectError.None ? await AdmitPartAsync(bucket, bytes, quota, reserved: null) : error;
    }

    /// <summary>Commits a part if it fits into the storage limits together with all other parts, and reserves its size meanwhile.</summary>
    public async ValueTask<ObjectResult<T>> WritePartAsync<T>(
        BucketDescription bucket, long bytes, WriteQuota quota, Func<ValueTask<ObjectResult<T>>> write)
    {
        List<SumLedger> reserved = [];
        ObjectResult<T> written = ObjectError.OutcomeUnknown;
        try
        {
            ObjectError error = await AdmitPartAsync(bucket, bytes, quota, reserved);
            written = error == ObjectError.None ? await write() : error;
            return written;
        }
        finally
        {
            reserved.ForEach(ledger => ledger.Release(bytes, written.IsOk));
        }
    }

    /// <summary>If a list is given, this reserves the bytes and adds the ledgers that must be released, even if it fails.</summary>
    private async ValueTask<ObjectError> AdmitPartAsync(BucketDescription bucket, long bytes, WriteQuota quota, List<SumLedger>? reserved)
    {
        ObjectError error = ObjectError.None;
        if (quota.KeyBytes > 0)
        {
            SumLedger ledger = GetLedger(_bucketsWithParts, bucket.Id);
            error = await ledger.RefreshAsync(() => SumAsync(bucket.Id, withParts: true));
            if (error == ObjectError.None && !Fits(ledger, quota.KeyBytes))
            {
                return ObjectError.KeyQuotaExceeded;
            }
        }

        if (error == ObjectError.None && quota.AccountBytes > 0)
        {
            SumLedger ledger = GetLedger(_accountsWithParts, bucket.Owner);
            error = await ledger.RefreshAsync(() => SumAsync(bucket.Owner, withParts: true));
            if (error == ObjectError.None && !Fits(ledger, quota.AccountBytes))
            {
                return ObjectError.AccountQuotaExceeded;
            }
        }

        return error;

        bool Fits(SumLedger ledger, long maxBytes)
        {
            if (!ledger.Fits(bytes, maxBytes, reserves: reserved is not null))
            {
                return false;
            }

            reserved?.Add(ledger);
            return true;
        }
    }

    private SumLedger GetLedger<TKey>(ConcurrentDictionary<TKey, SumLedger> ledgers, TKey key)
        where TKey : notnull => ledgers.GetOrAdd(key, static (_, time) => new SumLedger(time), engine.Environment.Time);

    private async ValueTask<ObjectResult<QuotaLedger>> AdmitAsync(BucketId bucket, long bytes, WriteQuota quota, bool reserves)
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

        long bucketBytes = quota.BucketBytes > 0 ? quota.BucketBytes : long.MaxValue;
        if (quota.KeyBytes > 0 && quota.KeyBytes < bucketBytes)
        {
            return ledger.Fits(table.Value, bytes, quota.KeyBytes, reserves, now) ? ledger : ObjectError.KeyQuotaExceeded;
        }

        return ledger.Fits(table.Value, bytes, bucketBytes, reserves, now) ? ledger : ObjectError.QuotaExceeded;
    }

    private async ValueTask<ObjectResult<SumLedger>> AdmitToAccountAsync(string owner, long bytes, long quota, bool reserves)
    {
        SumLedger ledger = GetLedger(_accounts, owner);
        ObjectError error = await ledger.RefreshAsync(() => SumAsync(owner, withParts: false));
        if (error != ObjectError.None)
        {
            return error;
        }

        return ledger.Fits(bytes, quota, reserves) ? ledger : ObjectError.AccountQuotaExceeded;
    }

    private async ValueTask<ObjectResult<long>> SumAsync(string owner, bool withParts)
    {
        ObjectResult<List<BucketDescription>> all = await buckets.ListAllAsync(CancellationToken.None);
        if (!all.IsOk)
        {
            return all.Error;
        }

        // An unparsable bucket may belong to any account.
        long bytes = 0;
        foreach (BucketDescription bucket in all.Value.Where(bucket => bucket.Owner == owner || bucket.IsUnparsable))
        {
            ObjectResult<long> sum = await SumAsync(bucket.Id, withParts);
            if (!sum.IsOk)
            {
                return sum.Error;
            }

            bytes += sum.Value;
        }

        return bytes;
    }

    private async ValueTask<ObjectResult<long>> SumAsync(BucketId bucket, bool withParts)
    {
        ObjectResult<RangeTable> table = await usage.EnsureTableAsync(bucket, CancellationToken.None);
        if (!table.IsOk)
        {
            return table.Error;
        }

        long bytes = _ledgers.TryGetValue(bucket, out QuotaLedger? ledger)
            ? ledger.Measure(table.Value, engine.Environment.Time.GetUtcNow())
            : table.Value.Totals.Bytes;
        if (!withParts)
        {
            return bytes;
        }

        // The parts come second, so that an upload that is completed in between does not count twice.
        ObjectResult<long> parts = await PartCounter.SumAsync(engine.Quorum, bucket);
        return parts.IsOk ? bytes + parts.Value : parts.Error;
    }
}
