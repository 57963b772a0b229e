using System.Text.Json;
using System.Xml;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.Adaptation;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Migration.Settings;

/// <summary>Creates one bucket in the target and copies its settings.</summary>
/// <remarks>
/// Only versioning and object lock are enabled before the objects arrive, because default encryption would change the
/// copies. While the bucket's rules wait for a later run, its policy exempts root, so that it cannot deny that run.
/// </remarks>
internal sealed class SettingMigration
{
    private readonly SourceBucket _bucket;
    private readonly S3Client _client;
    private readonly MigrationOptions _options;
    private readonly Action<SettingOutcome, string, string> _report;
    private readonly SourceSettings _source;
    private readonly TargetSettings _target;
    private readonly SettingAdapter _adapter;
    private readonly RunState? _run;
    private bool _isNew;
    private bool _hadFinalPolicy;

    public SettingMigration(SourceBucket bucket, S3Client client, AdminClient admin, RunState run)
        : this(bucket, client, admin, run.Options, (outcome, name, text) => Add(run, bucket, outcome, name, text))
    {
        _run = run;
    }

    public SettingMigration(
        SourceBucket bucket,
        S3Client client,
        AdminClient admin,
        MigrationOptions options,
        Action<SettingOutcome, string, string> report)
    {
        _bucket = bucket;
        _client = client;
        _options = options;
        _report = report;
        _source = new SourceSettings(bucket);
        var settings = new BucketSettingClient(client, admin, bucket.Name);
        _target = new TargetSettings(settings, () => _run is { IsPreview: true });
        _adapter = new SettingAdapter(bucket.Name, _target.PutAsync) { Probe = settings.PutAsync };
    }

    public bool HasLock => _source.Documents.ContainsKey(ObjectLock);

    /// <summary>The settings that the source has and that Cairn supports.</summary>
    public IEnumerable<string> SourceNames => Supported.Select(kind => kind.Name).Where(_source.Documents.ContainsKey);

    /// <summary>Whether the target has a setting. Of object lock, only the default retention can be removed.</summary>
    public async Task<bool> HasAsync(string name, CancellationToken cancellationToken) =>
        await _target.FindAsync(name, cancellationToken) is { } present
        && !(name == ObjectLock && SettingDocument.AreEquivalent(present, EnabledLock));

    /// <summary>Prepares the bucket for its objects.</summary>
    /// <exception cref="S3Exception">The target cannot create the bucket.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        _isNew = !await _client.HasBucketAsync(_bucket.Name, cancellationToken);
        _target.IsPreviewedBucket = _isNew && _target.IsPreview;
        if (_isNew && !_target.IsPreview)
        {
            await _client.CreateBucketAsync(_bucket.Name, cancellationToken);
        }

        if (_isNew && _run is { IsAfterSwitch: true })
        {
            _run.AddSettingChange($"bucket {_bucket.Name}", "creates this bucket");
        }

        await CopyAsync([Versioning], _ => null, cancellationToken);
        if (HasLock && await _target.FindAsync(ObjectLock, cancellationToken) is null)
        {
            await _target.PutAsync(ObjectLock, EnabledLock, cancellationToken);
            if (_run is { IsAfterSwitch: true })
            {
                _run.AddSettingChange($"bucket {_bucket.Name}", "enables object lock");
            }
        }
    }

    /// <summary>Exempts root from a policy that an earlier run has copied, until this run finishes.</summary>
    public async Task AdmitWritesAsync(CancellationToken cancellationToken)
    {
        if (!_source.Documents.TryGetValue(Policy, out string? policy) || PolicyStatements.ExemptRoot(policy) == policy)
        {
            return;
        }

        Dictionary<string, string> present =
            await ReadAsync([PublicAccessBlock, Policy], (_, _) => { }, cancellationToken);
        if (present.TryGetValue(Policy, out string? copy) && await IsCopyAsync(Policy, policy, copy, cancellationToken))
        {
            _hadFinalPolicy = await new SettingWriter(present, _target.PutAsync, (_, _) => { })
                .TryExemptRootAsync(cancellationToken);
        }

        if (_hadFinalPolicy)
        {
            _report(SettingOutcome.Note, Policy, "It exempts root until the changed objects have been copied.");
        }
    }

    /// <summary>Copies the remaining settings after the comparison.</summary>
    public Task FinishAsync(bool areObjectsEqual, CancellationToken cancellationToken)
    {
        string? wait = _options.Rules switch
        {
            RuleActivation.Never =>
                _options.Explain("It is not applied yet.", "Run the last migration without --rules never."),
            RuleActivation.Auto when !areObjectsEqual => _options.Explain(
                "It is not applied yet, because the bucket's objects differ.",
                "To apply it anyway, pass --rules always."),
            _ => null,
        };
        return CopyAsync([.. _source.Names.Except([Versioning])], FindObstacle, cancellationToken);

        string? FindObstacle(string name) => name switch
        {
            Replication => "The rules refer to the source's remote targets. Set up replication in Cairn.",
            Policy when _hadFinalPolicy => null,
            _ when name is ObjectLock or Policy || Find(name)?.Phase == SettingPhase.Rules => wait,
            _ => null,
        };
    }

    /// <summary>Copies all settings at once, except those for which a reason is returned.</summary>
    public Task CopyAllAsync(Func<string, string?> findObstacle, CancellationToken cancellationToken) =>
        CopyAsync([.. _source.Names], findObstacle, cancellationToken);

    /// <summary>Whether the source's policy may deny something, while nothing takes its place in the target.</summary>
    public async Task<bool> IsUnprotectedAsync(CancellationToken cancellationToken)
    {
        // The text is searched, because a policy that cannot be parsed may deny something too.
        bool hasDeny = _source.Documents.GetValueOrDefault(Policy, "").Contains("\"Deny\"", StringComparison.Ordinal);
        if (!(hasDeny || _bucket.IsPolicyUnknown)
            || !(_target.IsPreviewedBucket
                || (await _client.ListBucketsAsync(cancellationToken)).Any(listed => listed.Name == _bucket.Name)))
        {
            return false;
        }

        return await _target.FindAsync(Policy, cancellationToken) is not { } present
            || (hasDeny && !PolicyStatements.HasDeny(present)
                && !await IsCopyAsync(Policy, _source.Documents[Policy], present, cancellationToken));
    }

    private static void Add(RunState run, SourceBucket bucket, SettingOutcome outcome, string name, string text)
    {
        bool isRetention = name == ObjectLock && outcome != SettingOutcome.OnlyInTarget;
        string item = $"{(isRetention ? "default retention" : name)} of bucket {bucket.Name}";
        if (outcome == SettingOutcome.Copied && (run.IsAfterSwitch || run.Options.OverwritesSettings))
        {
            run.AddSettingChange(item, "copies this setting from the source");
        }
        else if (outcome is not (SettingOutcome.Copied or SettingOutcome.Equal))
        {
            bool isProblem = outcome is SettingOutcome.Different or SettingOutcome.NotCopied;
            run.Add(isProblem ? FindingKind.SettingProblem : FindingKind.Note, item, text);
        }
    }

    private async Task CopyAsync(
        string[] names, Func<string, string?> findObstacle, CancellationToken cancellationToken)
    {
        HashSet<string> failed = [];
        Dictionary<string, string> wanted = new(_source.Documents);
        if (_bucket.UnknownSettings.Contains(PublicAccessBlock))
        {
            wanted[PublicAccessBlock] = BlockFlags.Strictest;
        }

        Dictionary<string, string> present = await ReadAsync(names.Union([Versioning]), Fail, cancellationToken);
        List<string> managed = [];
        foreach (string name in names.Except(failed))
        {
            if (await PlanAsync(name, wanted, present, findObstacle(name), cancellationToken))
            {
                managed.Add(name);
            }
        }

        string[] changed = [.. managed.Where(name => present.GetValueOrDefault(name) != wanted[name])];
        await new SettingWriter(present, _adapter.PutAsync, Fail).ApplyAsync(wanted, managed, cancellationToken);
        foreach (string name in managed.Except(failed))
        {
            bool isCopied = changed.Contains(name);
            _report(isCopied ? SettingOutcome.Copied : SettingOutcome.Equal, name, "");
            foreach (string note in _source.GetNotes(name).Where(_ => isCopied).Concat(_adapter.GetNotes(name)))
            {
                _report(SettingOutcome.Note, name, note);
            }
        }

        void Fail(string name, Exception failure)
        {
            if (failed.Add(name) && names.Contains(name) && _source.Documents.ContainsKey(name))
            {
                _report(SettingOutcome.NotCopied, name, failure.Message);
            }
        }
    }

    /// <summary>Returns whether the run may write a setting, and reports why if it may not.</summary>
    private async Task<bool> PlanAsync(
        string name,
        Dictionary<string, string> wanted,
        Dictionary<string, string> present,
        string? obstacle,
        CancellationToken cancellationToken)
    {
        string? current = present.GetValueOrDefault(name);
        if (!_source.Documents.TryGetValue(name, out string? document))
        {
            ReportAbsent(name, current);
            return false;
        }

        if (current is not null && await IsCopyAsync(name, document, current, cancellationToken))
        {
            present[name] = document;
            return true;
        }

        if (current is not null && name is Replication or Acl)
        {
            // These refer to the target's own remote targets and accounts, so they cannot be compared.
            _report(SettingOutcome.Equal, name, "");
            return false;
        }

        if (name == Versioning && current is not null && SettingXml.Has(document, "Status", "Suspended")
            && await _target.FindAsync(ObjectLock, cancellationToken) is not null)
        {
            _report(SettingOutcome.NotCopied, name, _options.Explain(
                "It is suspended in the source, but stays enabled, because the bucket in Cairn has object lock.",
                "Enable versioning in the source, or migrate into a bucket without object lock."));
            return false;
        }

        // A policy does not wait, because the bucket would lack its Deny statements.
        if ((_source.FindProblem(name) ?? (name == Policy ? null : obstacle)) is { } problem)
        {
            _report(SettingOutcome.NotCopied, name, problem);
            return false;
        }

        if (current is not null
            && !_options.OverwritesSettings
            && !await IsProvisionalAsync(name, document, current, cancellationToken))
        {
            _report(
                SettingOutcome.Different,
                name,
                _options.Explain(
                    "It has another value in Cairn.", "To replace that value, pass --overwrite-settings."));
            return false;
        }

        if (obstacle is not null && PolicyStatements.ExemptRoot(document) is var exempting && exempting != document)
        {
            wanted[name] = exempting;
            _report(SettingOutcome.NotCopied, name, $"A form that exempts root stands in for it. {obstacle}");
        }

        return true;
    }

    private void ReportAbsent(string name, string? current)
    {
        if (_bucket.UnknownSettings.Contains(name))
        {
            // The source's catalog reports the other settings that could not be read.
            if (Find(name) is { IsOptional: true })
            {
                _report(SettingOutcome.Note, name, "The source did not reveal whether the bucket has this setting.");
            }
        }
        else if (current is not null && name is not (Ownership or Replication or Acl))
        {
            _report(
                SettingOutcome.OnlyInTarget,
                name,
                "The source does not have this setting. Remove it from Cairn if you no longer need it.");
        }
    }

    /// <summary>Whether the target's value is a default, or a step that an earlier run has left behind.</summary>
    private async Task<bool> IsProvisionalAsync(
        string name, string document, string current, CancellationToken cancellationToken) => name switch
        {
            ObjectLock => SettingDocument.AreEquivalent(current, EnabledLock),
            Ownership => _isNew || SettingXml.Has(current, "ObjectOwnership", "BucketOwnerEnforced"),
            PublicAccessBlock => SettingDocument.AreEquivalent(current, BlockFlags.AdmitPolicy(document)),
            Policy => await IsCopyAsync(name, PolicyStatements.ExemptRoot(document), current, cancellationToken),
            _ => false,
        };

    private async Task<bool> IsCopyAsync(
        string name, string document, string current, CancellationToken cancellationToken)
    {
        try
        {
            return await _adapter.IsCopyAsync(name, document, current, cancellationToken);
        }
        catch (Exception failure) when (failure is S3Exception or XmlException or JsonException)
        {
            // The source's document is malformed, or the target refuses to validate policies.
            return false;
        }
    }

    private async Task<Dictionary<string, string>> ReadAsync(
        IEnumerable<string> names, Action<string, Exception> onFailure, CancellationToken cancellationToken)
    {
        Dictionary<string, string> present = [];
        foreach (string name in names.Intersect(Supported.Select(kind => kind.Name)))
        {
            try
            {
                if (await _target.FindAsync(name, cancellationToken) is { } document)
                {
                    present[name] = document;
                }
            }
            catch (Exception failure) when (failure is S3Exception or AdminException)
            {
                onFailure(name, failure);
            }
        }

        return present;
    }
}
