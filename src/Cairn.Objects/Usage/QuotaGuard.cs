using System.Collections.Concurrent;
using System.Text;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Usage;

/// <summary>Refuses writes that would take a bucket beyond its quota.</summary>
/// <remarks>
/// A bucket holds what was counted last, and what this node has admitted since. What other nodes have admitted since is not known.
/// Concurrency: any caller.
/// See: docs/design/usage.md.
/// </remarks>
internal sealed class QuotaGuard(StoreEngine engine, UsageCatalog usage)
{
    private readonly ConcurrentDictionary<BucketId, QuotaLedger> _ledgers = new();

    /// <summary>Whether so many bytes would fit now.</summary>
    /// <returns>None, QuotaExceeded or a quorum error.</returns>
    public async ValueTask<ObjectError> CheckAsync(BucketId bucket, long bytes, long quota) =>
        (await AdmitAsync(bucket, bytes, quota, reserves: false)).Error;

    /// <summary>Makes a write if its bytes fit, and holds their room meanwhile.</summary>
    public async ValueTask<ObjectResult<PutReceipt>> WriteAsync(
        BucketDescription bucket, string key, long bytes, long quota, Func<ValueTask<ObjectResult<PutReceipt>>> write)
    {
        ObjectResult<QuotaLedger> ledger = await AdmitAsync(bucket.Id, bytes, quota, reserves: true);
        if (!ledger.IsOk)
        {
            return ledger.Error;
        }

        Ballot stamp = engine.Clock.Next();
        ObjectResult<PutReceipt> written = ObjectError.OutcomeUnknown;
        try
        {
            written = await write();
            return written;
        }
        finally
        {
            ledger.Value.Release(
                Encoding.UTF8.GetBytes(key), bytes, written.IsOk ? stamp : null, replaces: bucket.Versioning != BucketVersioning.Enabled);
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

        return ledger.Fits(table.Value, bytes, quota, reserves, now) ? ledger : ObjectError.QuotaExceeded;
    }
}
