using System.Globalization;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Passes;
using Cairn.Objects.Store;
using Microsoft.Extensions.Logging;

namespace Cairn.Security.Keys;

/// <summary>Keeps the keyring informed of the master keys that the store's objects need.</summary>
/// <remarks>
/// Purpose: writes record their master keys in UsedMasterKeys. That record is incomplete after a restore, and in a
/// site where an older release has received versions. It also cannot identify a key until some node has that key. A
/// survey, which is a pass over all versions, completes the record.
/// Steps: (1) request a survey in the document; (2) ensure that its pass runs; (3) once the pass has ended without a
/// failure, forget the unidentified keys that it did not confirm.
/// Failure: any node continues any step. Until step 3, the coverage is unknown.
/// Concurrency: one step at a time.
/// </remarks>
public sealed class MasterKeySurvey(
    ObjectStore store, MasterKeyring keyring, StoreEnvironment environment, ILogger logger)
{
    private const string Unreadable = "The list of master keys that the objects need cannot be read.";
    private const string Running = "Cairn is checking which master keys the objects need. Keep all keys until then.";

    /// <summary>A record that cannot be read rarely heals soon, and each attempt lists all versions.</summary>
    private static readonly TimeSpan RepeatDelay = TimeSpan.FromHours(1);

    private (string Run, long At)? _failed;
    private string? _surveyedKeys;
    private string[] _logged = [];

    /// <summary>Requests a survey. Call it after storing versions whose master keys were not recorded.</summary>
    /// <returns>None, or the error from changing the document.</returns>
    public static async ValueTask<ObjectError> RequestAsync(
        DocumentCatalog documents, StoreEnvironment environment, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(documents);
        ArgumentNullException.ThrowIfNull(environment);
        string name = environment.Entropy.NextUInt64().ToString("x16", CultureInfo.InvariantCulture);
        DocumentResult written = await documents.UpdateAsync(
            UsedMasterKeys.DocumentName,
            present => UsedMasterKeys.Of(present).RequestSurvey(name).Encode(),
            cancellationToken);
        return written.Error;
    }

    public async ValueTask StepAsync(CancellationToken cancellationToken)
    {
        UsedMasterKeys? used = null;
        string? unknown = Unreadable;
        try
        {
            DocumentResult found = await store.Documents.FindAsync(UsedMasterKeys.DocumentName, cancellationToken);
            if (found.Error is ObjectError.None or ObjectError.NoSuchDocument)
            {
                used = UsedMasterKeys.Of(found.Document);
                LogChanges(used);
                unknown = used.Survey is { } run
                    ? await ContinueAsync(run, cancellationToken)
                    : await RequestIfDueAsync(used, cancellationToken);
            }
        }
        finally
        {
            keyring.Observe(used, unknown);
        }
    }

    /// <returns>Why the record may be incomplete; null if it is complete.</returns>
    private async ValueTask<string?> RequestIfDueAsync(UsedMasterKeys used, CancellationToken cancellationToken)
    {
        if (!used.IsSurveyed)
        {
            ObjectResult<bool> isSite = await store.Replicas.IsSiteAsync(cancellationToken);
            if (!isSite.IsOk || !isSite.Value)
            {
                return isSite.IsOk ? null : Unreadable;
            }
        }

        // Nodes with different keys would request surveys forever, so a node requests only one for each set of keys.
        string? digest = used.Unidentified is null ? null : keyring.Digest;
        bool hasOtherKeys = digest != _surveyedKeys && used.Unidentified?.Any(key => key.Tried != digest) == true;
        if (used.IsSurveyed && !hasOtherKeys)
        {
            _surveyedKeys = digest == _surveyedKeys ? digest : null;
            return null;
        }

        if (await RequestAsync(store.Documents, environment, cancellationToken) == ObjectError.None) // (1)
        {
            _surveyedKeys = digest;
        }

        return Running;
    }

    /// <returns>Why the record is incomplete. The next step reads what this one has changed.</returns>
    private async ValueTask<string> ContinueAsync(string run, CancellationToken cancellationToken)
    {
        ObjectResult<PassStatus> pass = await store.Jobs.EnsureKeySurveyAsync(run, cancellationToken); // (2)
        if (pass is not { IsOk: true, Value: { Ended: not null } ended } || ended.Run != run)
        {
            return Running;
        }

        if (ended.Counts.Failed == 0)
        {
            await store.Documents.UpdateAsync( // (3)
                UsedMasterKeys.DocumentName,
                present => UsedMasterKeys.Of(present) is var used && used.Survey == run
                    ? used.FinishSurvey().Encode()
                    : null,
                cancellationToken);
            return Running;
        }

        if (_failed is not { } failed || failed.Run != run)
        {
            _failed = (run, environment.Time.GetTimestamp());
        }
        else if (environment.Time.GetElapsedTime(failed.At) >= RepeatDelay)
        {
            await RequestAsync(store.Documents, environment, cancellationToken);
        }

        return "The master keys of some objects could not be checked. See the job survey-keys in 'cairn admin status'.";
    }

    private void LogChanges(UsedMasterKeys used)
    {
        string[] problems = [.. used.DescribeUnidentified()];
        foreach (string problem in problems.Except(_logged))
        {
            Log.Unidentified(logger, problem);
        }

        _logged = problems;
    }
}
