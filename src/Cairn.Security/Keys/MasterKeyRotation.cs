using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.Objects.Passes;
using Cairn.Objects.Store;

namespace Cairn.Security.Keys;

/// <summary>Replaces master keys in all objects, and finds out which ones nothing needs any more.</summary>
/// <remarks>
/// Steps: (1) the keys to be replaced are marked as leaving; (2) whoever encrypts something with such a key from then on takes the mark
/// away: when it begins, and again before it commits; (3) a pass over all versions and uploads replaces the keys; (4) those that are
/// still marked when it has ended without a failure are free.
/// Not noticed: a version that is committed between (2) and the visit of its place, which are milliseconds, while the mark is written.
/// Failure: a rotation can be repeated. A key is taken for needed until the opposite is certain.
/// Concurrency: any caller.
/// </remarks>
public sealed class MasterKeyRotation(ObjectStore store, TimeProvider time)
{
    /// <summary>Begins a rotation to the key that new objects take, unless one goes on.</summary>
    /// <param name="from">Only this key is replaced; null: all.</param>
    /// <param name="cancellationToken">It may have begun.</param>
    /// <returns>The rotation that goes on; also NoMasterKey, and UnknownMasterKey when from was never used.</returns>
    public async ValueTask<ObjectResult<PassStatus>> StartAsync(string? from, CancellationToken cancellationToken)
    {
        if (store.MasterKeys is not { Current: { } target } keys)
        {
            return ObjectError.NoMasterKey;
        }

        ObjectResult<UsedMasterKeys> used = await SettleAsync(cancellationToken);
        ObjectResult<PassStatus> last = await store.Jobs.ReadRotationAsync(cancellationToken);
        if (!used.IsOk || last is { IsOk: true, Value.Ended: null })
        {
            return used.IsOk ? last : used.Error;
        }

        if (from is not null && !used.Value.Keys.Any(key => key.Name == from))
        {
            return ObjectError.UnknownMasterKey;
        }

        ObjectError prepared = await keys.PrepareAsync(target, cancellationToken);
        if (prepared != ObjectError.None)
        {
            return prepared;
        }

        RotationPlan plan = new(time.GetUtcNow(), target, from);
        string fingerprint = keys.GetReport().Keys.First(key => key.Name == target).Fingerprint;
        if (used.Value is { Unidentified: not null, IsSurveyed: true })
        {
            // The objects whose key is missing may have been deleted. A failure only leaves the warning in place.
            await store.Documents.UpdateAsync(
                UsedMasterKeys.DocumentName,
                present => UsedMasterKeys.Of(present).RequestSurvey(plan.ToString()).Encode(),
                cancellationToken);
        }

        DocumentResult marked = await store.Documents.UpdateAsync( // (1)
            UsedMasterKeys.DocumentName, present => Change(present, Mark), cancellationToken);
        return marked.IsOk ? await store.Jobs.RotateAsync(plan, cancellationToken) : marked.Error; // (3)

        bool IsNamesake(UsedMasterKey key) => plan.ReplacesNamesake(key.Name) && key.Fingerprint != fingerprint;

        UsedMasterKey Mark(UsedMasterKey key)
        {
            bool isReplaced = plan.Replaces(key.Name) || IsNamesake(key);
            return isReplaced && key.Unused is null ? key with { Leaving = plan.ToString() } : key;
        }
    }

    /// <summary>Notes which keys the last rotation has freed, if it has ended. (4)</summary>
    /// <returns>All that were ever used; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<UsedMasterKeys>> SettleAsync(CancellationToken cancellationToken)
    {
        DocumentResult found = await store.Documents.FindAsync(UsedMasterKeys.DocumentName, cancellationToken);
        if (!found.IsOk)
        {
            return found.Error == ObjectError.NoSuchDocument ? UsedMasterKeys.None : found.Error;
        }

        UsedMasterKeys used = found.Document.Decode(UsedMasterKeys.Decode);
        if (used.Keys.All(key => key.Leaving is null)
            || await store.Jobs.ReadRotationAsync(cancellationToken)
                is not { IsOk: true, Value: { Ended: { } ended, Counts.Failed: 0 } last })
        {
            return used;
        }

        DocumentResult settled = await store.Documents.UpdateAsync(
            UsedMasterKeys.DocumentName,
            present => Change(present, key => key.Leaving == last.Run ? key with { Leaving = null, Unused = ended } : key),
            cancellationToken);
        return settled.IsOk ? settled.Document.Decode(UsedMasterKeys.Decode) : used;
    }

    private static byte[]? Change(Document? present, Func<UsedMasterKey, UsedMasterKey> change)
    {
        if (present is null)
        {
            return null;
        }

        UsedMasterKeys before = present.Decode(UsedMasterKeys.Decode);
        UsedMasterKey[] after = [.. before.Keys.Select(change)];
        return after.SequenceEqual(before.Keys) ? null : (before with { Keys = after }).Encode();
    }
}
