using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Xml;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;
using static Cairn.Migration.Import.SettingDocument;

namespace Cairn.Migration.Settings;

/// <summary>Creates one bucket in the target and copies its settings.</summary>
/// <remarks>
/// Only versioning and object lock are enabled before the objects arrive. Lifecycle rules would act on incomplete histories, a quota or
/// a policy could reject copies, and event rules would announce old objects as new.
/// </remarks>
internal sealed class SettingMigration(SourceBucket bucket, S3Client client, AdminClient admin, RunState run)
{
    private const string EnabledVersioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    private const string EnabledLock = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";

    private readonly Dictionary<string, string> _documents = bucket.Settings.Where(setting => HasContent(setting.Value))
        .ToDictionary(setting => setting.Key, setting => Encoding.UTF8.GetString(setting.Value));

    /// <summary>The documents that a preview would have written.</summary>
    private readonly Dictionary<string, string> _previewed = [];

    /// <summary>Whether a preview would have created the bucket.</summary>
    private bool _isBucketPreviewed;

    public bool HasLock => _documents.ContainsKey(ObjectLock);

    /// <summary>The settings that the source has and that a migration copies.</summary>
    public IEnumerable<string> SourceSettings => Names.Where(_documents.ContainsKey);

    /// <summary>Whether the target has a setting. For object lock, only a default retention can be removed.</summary>
    public async Task<bool> HasAsync(string setting, CancellationToken cancellationToken) =>
        await FindAsync(setting, cancellationToken) is { } present && !(setting == ObjectLock && AreEquivalent(present, EnabledLock));

    /// <summary>Prepares the bucket for its objects.</summary>
    /// <exception cref="S3Exception">The target cannot create the bucket.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (!await client.HasBucketAsync(bucket.Name, cancellationToken))
        {
            _isBucketPreviewed = run.IsPreview;
            if (!run.IsPreview)
            {
                await client.CreateBucketAsync(bucket.Name, cancellationToken);
            }

            NameChange($"bucket {bucket.Name}", "creates this bucket");
        }

        if (HasLock)
        {
            _documents.TryAdd(Versioning, EnabledVersioning);
        }

        await TryCopyAsync(Versioning, isAllowed: true, cancellationToken);
        if (HasLock && await FindAsync(ObjectLock, cancellationToken) is null)
        {
            await PutAsync(ObjectLock, EnabledLock, cancellationToken);
        }
    }

    /// <summary>Copies the remaining settings after the comparison.</summary>
    public async Task FinishAsync(bool areObjectsEqual, CancellationToken cancellationToken)
    {
        bool activatesRules = run.Options.Rules == RuleActivation.Always || (run.Options.Rules == RuleActivation.Auto && areObjectsEqual);
        foreach (string setting in Names.Except([Versioning, Replication]))
        {
            bool isRule = setting is ObjectLock or Lifecycle or Notification or Quota;
            await TryCopyAsync(setting, activatesRules || !isRule, cancellationToken);
        }

        foreach (string setting in _documents.Keys.Except(Names))
        {
            Report(FindingKind.SettingProblem, setting, "A migration does not copy this setting.");
        }

        if (_documents.ContainsKey(Replication) && await FindAsync(Replication, cancellationToken) is null)
        {
            Report(FindingKind.SettingProblem, Replication, "The rules refer to the source's remote targets. Set up replication in Cairn.");
        }
    }

    /// <summary>Whether the source's bucket policy may deny something, while nothing takes its place in the target.</summary>
    public async Task<bool> IsUnprotectedAsync(CancellationToken cancellationToken)
    {
        bool mayDeny = bucket.IsPolicyUnknown || HasDeny(_documents.GetValueOrDefault(Policy, ""));
        if (!mayDeny || !(_isBucketPreviewed || (await client.ListBucketsAsync(cancellationToken)).Any(found => found.Name == bucket.Name)))
        {
            return false;
        }

        return await FindAsync(Policy, cancellationToken) is not { } present
            || (_documents.TryGetValue(Policy, out string? original) && HasDeny(Translate(Policy, original).Document) && !HasDeny(present));
    }

    private static bool HasDeny(string policy) => policy.Contains("\"Deny\"", StringComparison.Ordinal);

    private async Task TryCopyAsync(string setting, bool isAllowed, CancellationToken cancellationToken)
    {
        try
        {
            if (_documents.TryGetValue(setting, out string? document))
            {
                await CopyAsync(setting, document, isAllowed, cancellationToken);
            }
            else if (await FindAsync(setting, cancellationToken) is not null)
            {
                Report(FindingKind.Note, setting, "The source does not have this setting. Remove it from Cairn if you no longer need it.");
            }
        }
        catch (Exception failure) when (failure is S3Exception or AdminException or FormatException or XmlException or JsonException)
        {
            if (_documents.ContainsKey(setting))
            {
                Report(FindingKind.SettingProblem, setting, failure.Message);
            }
        }
    }

    private async Task CopyAsync(string setting, string original, bool isAllowed, CancellationToken cancellationToken)
    {
        (string wanted, IReadOnlyList<string> notes) = Translate(setting, original);
        string? present = await FindAsync(setting, cancellationToken);
        if (present is not null && AreEquivalent(present, wanted))
        {
            return;
        }

        if (!isAllowed)
        {
            Report(FindingKind.SettingProblem, setting, run.Options.Rules == RuleActivation.Never
                ? run.Options.Explain("It is not applied yet.", "Run the last migration without --rules never.")
                : run.Options.Explain(
                    "It is not applied yet, because the bucket's objects differ.", "To apply it anyway, pass --rules always."));
        }
        else if (present is null || run.Options.OverwritesSettings || (setting == ObjectLock && AreEquivalent(present, EnabledLock)))
        {
            await PutAsync(setting, wanted, cancellationToken);
            foreach (string note in notes)
            {
                Report(FindingKind.Note, setting, note);
            }
        }
        else
        {
            Report(FindingKind.SettingProblem, setting, run.Options.Explain(
                "It has another value in Cairn.", "To replace that value, pass --overwrite-settings."));
        }
    }

    private (string Document, IReadOnlyList<string> Notes) Translate(string setting, string document)
    {
        switch (setting)
        {
            case Policy when bucket.HasMinioPolicy:
                (byte[] policy, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(bucket.Settings[Policy]);
                return (Encoding.UTF8.GetString(policy), notes);
            case Versioning:
                string plain = Without(document, "ExcludedPrefixes", "ExcludeFolders", "MfaDelete");
                return (plain, AreEquivalent(plain, document) ? [] : ["Only the status was copied, without exclusions or MFA delete."]);
            case Lifecycle:
                return (Without(document, "ExpiryUpdatedAt"), []);
            case Quota:
                return (MinioQuota.Parse(bucket.Settings[Quota]).ToString(CultureInfo.InvariantCulture), []);
            default:
                return (document, []);
        }
    }

    private async Task<string?> FindAsync(string setting, CancellationToken cancellationToken) =>
        _previewed.TryGetValue(setting, out string? previewed) || _isBucketPreviewed ? previewed
        : setting != Quota ? await client.FindBucketSettingAsync(bucket.Name, setting, cancellationToken)
        : (await admin.GetQuotaAsync(bucket.Name, cancellationToken)).Size is > 0 and long size
            ? size.ToString(CultureInfo.InvariantCulture)
            : null;

    private async Task PutAsync(string setting, string document, CancellationToken cancellationToken)
    {
        if (run.IsPreview)
        {
            _previewed[setting] = document;
        }
        else
        {
            await WriteAsync(setting, document, cancellationToken);
        }

        NameChange($"{setting} of bucket {bucket.Name}", "copies this setting from the source");
    }

    private void NameChange(string item, string action)
    {
        if (run.IsAfterSwitch)
        {
            run.AddSettingChange(item, action);
        }
    }

    private Task WriteAsync(string setting, string document, CancellationToken cancellationToken) => setting == Quota
        ? admin.SetQuotaAsync(bucket.Name, long.Parse(document, CultureInfo.InvariantCulture), cancellationToken)
        : client.PutBucketSettingAsync(bucket.Name, setting, Encoding.UTF8.GetBytes(document), cancellationToken);

    private void Report(FindingKind kind, string setting, string message) =>
        run.Add(kind, $"{(setting == ObjectLock && HasLock ? "default retention" : setting)} of bucket {bucket.Name}", message);
}
