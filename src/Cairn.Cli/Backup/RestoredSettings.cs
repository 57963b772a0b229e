using Cairn.Backup;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.Adaptation;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Cli.Backup;

/// <summary>Gives a bucket its saved settings, some before the objects and some after them.</summary>
/// <remarks>Failure: a setting that the target refuses is named, and the others are still written.</remarks>
internal sealed class RestoredSettings
{
    private readonly Dictionary<string, string> _saved;
    private readonly Dictionary<string, string> _present;
    private readonly bool _isOriginalName;
    private readonly BackupProgress _progress;
    private readonly SettingAdapter _adapter;
    private readonly SettingWriter _writer;
    private bool _lacksStorage;

    /// <param name="saved">The documents in the backup.</param>
    /// <param name="present">The documents that the target has.</param>
    /// <param name="target">The bucket that is restored.</param>
    /// <param name="isOriginalName">False for a copy under another name, which gets no rules and no access.</param>
    /// <param name="progress">Receives the failures and notes.</param>
    /// <param name="doAsync">Runs a step, or only describes it in a dry run.</param>
    public RestoredSettings(
        Dictionary<string, string> saved,
        Dictionary<string, string> present,
        IBucket target,
        bool isOriginalName,
        BackupProgress progress,
        Func<string, Func<Task>, Task> doAsync)
    {
        _saved = saved;
        _present = present;
        _isOriginalName = isOriginalName;
        _progress = progress;
        _adapter = new SettingAdapter(target.Name, (name, document, token) =>
            doAsync(
                $"{(document is null ? "suspend" : "set"),-8} {name}",
                () => target.PutSettingAsync(name, document, token)));
        _writer = new SettingWriter(present, _adapter.PutAsync, Fail);
    }

    public static bool HasVersioning(Dictionary<string, string> settings) =>
        SettingXml.Has(settings.GetValueOrDefault(Versioning), "Status", "Enabled");

    /// <summary>Returns the settings as they must be while objects are restored.</summary>
    public static Dictionary<string, string> ForObjects(Dictionary<string, string> settings, bool needsVersioning)
    {
        Dictionary<string, string> first = new(settings);

        // Suspended versioning would let each restored version replace the one before.
        if (needsVersioning && !HasVersioning(settings))
        {
            first[Versioning] = EnabledVersioning;
        }

        // A default retention would lock versions again whose own retention has ended.
        if (HasDefaultRetention(settings))
        {
            first[ObjectLock] = EnabledLock;
        }

        return first;
    }

    /// <exception cref="BackupException">The objects would lose versions, locks or encryption.</exception>
    public async Task PrepareAsync(bool needsVersioning, CancellationToken cancellationToken)
    {
        // A suspension must wait for the end, because it would let the restore replace the null versions of the target.
        bool keepsVersioning = HasVersioning(_present) && _saved.ContainsKey(Versioning);
        Dictionary<string, string> first = ForObjects(_saved, needsVersioning || keepsVersioning);
        if (HasDefaultRetention(_present) && first.Remove(ObjectLock))
        {
            // Other clients may be writing, and rely on it.
            _progress.Tell($"note     setting {ObjectLock}: The present default retention stays in effect during the restore. "
                + "It also locks the restored versions that have no retention of their own.");
        }

        if (first.TryGetValue(PublicAccessBlock, out string? block))
        {
            string? present = _present.GetValueOrDefault(PublicAccessBlock);
            first[PublicAccessBlock] = BlockFlags.KeepRestrictions(block, present)!;
        }

        // The present policy, which the saved one will replace, may deny the restore.
        if (_isOriginalName && _saved.ContainsKey(Policy) && await _writer.TryExemptRootAsync(cancellationToken))
        {
            _progress.Tell($"note     setting {Policy}: It exempts root until a restore with --settings has finished.");
        }

        List<string> names = [.. GetNames(SettingPhase.Storage, SettingPhase.Neutral).Intersect(first.Keys)];
        if (_isOriginalName && _present.ContainsKey(Quota) && first.Remove(Quota))
        {
            // A bucket that was full when it was saved would reject the objects that an earlier attempt has missed.
            names.Add(Quota);
        }

        await _writer.ApplyAsync(first, names, cancellationToken);
        if (_lacksStorage)
        {
            throw new BackupException(
                "No objects were restored because a bucket setting could not be applied. Fix the cause, or run the "
                + "same command without --settings: the bucket now exists, so its settings will be left unchanged.");
        }
    }

    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        string[] late = [.. GetNames(SettingPhase.Rules, SettingPhase.Access).Intersect(_saved.Keys)];
        string[] left = _isOriginalName ? [] : late;
        await _writer.ApplyAsync(_saved, _saved.Keys.Except(left), cancellationToken);
        foreach (string name in _saved.Keys)
        {
            if (Find(name) is null)
            {
                _progress.Fail($"setting {name}", "Only a newer version of cairn can restore it.");
            }

            foreach (string note in _adapter.GetNotes(name))
            {
                _progress.Tell($"note     setting {name}: {note}");
            }
        }

        if (left.Length > 0)
        {
            _progress.Tell(
                $"These settings are not restored to a bucket with a different name: {string.Join(", ", left)}.");
        }
    }

    private static bool HasDefaultRetention(Dictionary<string, string> settings) =>
        SettingXml.TryParse(settings.GetValueOrDefault(ObjectLock))?.Named("Rule") is [_, ..];

    private void Fail(string name, Exception failure)
    {
        // Cairn reports this ownership for every bucket, and it only turns off ACLs, which a new bucket does not have.
        // MinIO takes the request for a malformed CreateBucket.
        if (name == Ownership
            && failure is S3Exception { Code: "NotImplemented" or "MethodNotAllowed" or "MalformedXML" }
            && SettingXml.Has(_saved[name], "ObjectOwnership", "BucketOwnerEnforced"))
        {
            _progress.Tell($"note     setting {name}: The target has no ownership controls.");
            return;
        }

        _lacksStorage |= Find(name)!.Phase == SettingPhase.Storage;
        _progress.Fail($"setting {name}", failure.Message);
    }
}
