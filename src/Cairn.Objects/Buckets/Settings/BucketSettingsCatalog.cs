using System.Globalization;
using Cairn.Objects.Documents;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets.Settings;

/// <summary>The settings of all buckets, one document each.</summary>
/// <remarks>
/// Purpose: requests find settings in memory, and that there are none, too. Nothing is written before something is set.
/// Invariants: a document is named by the id of its bucket, which is never used again, so that a new bucket of the same name
/// inherits nothing, however its predecessor ended.
/// A deletion removes the document once its bucket is ending. A writer looks at the bucket again afterwards, and removes what it
/// wrote when the bucket is ending or gone. Failure: a crash in between leaves a document that nobody finds.
/// Concurrency: any caller.
/// </remarks>
internal sealed class BucketSettingsCatalog(BucketCatalog buckets, DocumentCatalog documents)
{
    /// <summary>The setting that says since when the lifecycle rules are as they are, once another setting has changed.</summary>
    public const string LifecycleSince = "lifecycleSince";

    private const string Folder = "buckets/";
    private const string Lifecycle = "lifecycle";

    public static string NameOf(BucketId id) => Folder + id;

    /// <returns>None where nothing is set; or ReadQuorumLost.</returns>
    /// <exception cref="RecordFormatException">A newer release wrote them.</exception>
    public ValueTask<ObjectResult<BucketSettings>> FindAsync(BucketDescription bucket, CancellationToken cancellationToken)
    {
        ValueTask<DocumentResult> found = documents.FindAsync(bucket.SettingsDocument, cancellationToken);
        return found.IsCompletedSuccessfully
            ? ValueTask.FromResult(ToSettings(found.Result))
            : WaitAsync(found);

        static async ValueTask<ObjectResult<BucketSettings>> WaitAsync(ValueTask<DocumentResult> found) => ToSettings(await found);
    }

    /// <summary>The same, with the time when the lifecycle rules were set; the earliest time where nothing is set.</summary>
    public async ValueTask<ObjectResult<(BucketSettings Settings, DateTimeOffset Changed)>> FindDatedAsync(
        BucketDescription bucket, CancellationToken cancellationToken)
    {
        DocumentResult found = await documents.FindAsync(bucket.SettingsDocument, cancellationToken);
        ObjectResult<BucketSettings> settings = ToSettings(found);
        return settings.IsOk ? (settings.Value, DateRules(settings.Value, found.Document)) : settings.Error;
    }

    /// <summary>Reads the settings from the drives, which have a change before this node is told of it.</summary>
    public async ValueTask<ObjectResult<BucketSettings>> ReadAsync(
        BucketDescription bucket, CancellationToken cancellationToken) =>
        ToSettings(await documents.ReadAsync(bucket.SettingsDocument, cancellationToken));

    /// <summary>Changes settings in one step, whoever else is at it.</summary>
    /// <param name="wanted">The bucket.</param>
    /// <param name="change">Pure; may be called again. The settings that it got: nothing is to be changed.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    /// <returns>None, NoSuchBucket, NodesOutdated with the problem, or a quorum error.</returns>
    public async ValueTask<DocumentResult> UpdateAsync(
        BucketRef wanted, Func<BucketSettings, BucketSettings> change, CancellationToken cancellationToken)
    {
        string name = wanted.Name;
        ObjectResult<BucketRecord> bucket = await buckets.ReadRecordAsync(wanted, cancellationToken);
        if (!bucket.IsOk)
        {
            return new DocumentResult(bucket.Error);
        }

        // The first document ends the way back to older releases: taking away what was never set must not write it.
        BucketId id = bucket.Value.Id;
        string document = NameOf(id);
        DocumentResult present = await documents.ReadAsync(document, cancellationToken);
        if (present.Error is not (ObjectError.None or ObjectError.NoSuchDocument) || Apply(name, present.Document, change) is null)
        {
            return present.Error == ObjectError.NoSuchDocument ? default : present;
        }

        DocumentResult written = await documents.UpdateAsync(document, found => Apply(name, found, change), cancellationToken);
        if (written.Error == ObjectError.NoSuchDocument)
        {
            return default;
        }

        ObjectResult<BucketRecord> later = await buckets.ReadRecordAsync(name, CancellationToken.None);
        bool isGone = later.Error == ObjectError.NoSuchBucket
            || (later.IsOk && (later.Value.Id != id || later.Value.State == BucketState.Ending));
        if (!isGone)
        {
            return written;
        }

        await RemoveAsync(id);
        return new DocumentResult(ObjectError.NoSuchBucket);
    }

    /// <summary>Removes the settings of a bucket that is ending.</summary>
    /// <returns>None, or a quorum error.</returns>
    public async ValueTask<ObjectError> RemoveAsync(BucketId id)
    {
        string name = NameOf(id);
        ObjectError found = (await documents.ReadAsync(name, CancellationToken.None)).Error;
        ObjectError removed = found == ObjectError.None
            ? (await documents.DeleteAsync(name, CancellationToken.None)).Error
            : found;
        return removed == ObjectError.NoSuchDocument ? ObjectError.None : removed;
    }

    private static ObjectResult<BucketSettings> ToSettings(DocumentResult found) => found.Error switch
    {
        ObjectError.None => found.Document!.Decode(BucketSettingsCodec.Decode),
        ObjectError.NoSuchDocument => BucketSettings.None,
        _ => found.Error,
    };

    /// <returns>The new content; null when it stays as it is.</returns>
    private static byte[]? Apply(string bucket, Document? present, Func<BucketSettings, BucketSettings> change)
    {
        BucketSettings settings = present?.Decode(BucketSettingsCodec.Decode)
            ?? new BucketSettings(bucket, new Dictionary<string, string>());
        BucketSettings wanted = change(settings);
        if (ReferenceEquals(wanted, settings))
        {
            return null;
        }

        string? since = wanted.Find(Lifecycle) is { } rules && rules == settings.Find(Lifecycle)
            ? $"{DateRules(settings, present):O} {SharedItem.Of(rules).Fingerprint}"
            : null;
        return BucketSettingsCodec.Encode(wanted.With(LifecycleSince, since));
    }

    // The fingerprint ties the date to the rules: an earlier release replaces them and leaves the date.
    private static DateTimeOffset DateRules(BucketSettings settings, Document? document) =>
        settings.Find(LifecycleSince)?.Split(' ') is [var date, var rules] && rules == SharedItem.Of(settings.Find(Lifecycle))?.Fingerprint
            ? DateTimeOffset.Parse(date, CultureInfo.InvariantCulture)
            : document?.Changed ?? default;
}
