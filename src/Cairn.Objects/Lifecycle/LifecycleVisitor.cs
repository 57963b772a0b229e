using System.Globalization;
using Cairn.Objects.Buckets;
using Cairn.Objects.Multipart;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;
using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Lifecycle;

/// <summary>Lets go what the rules of its bucket say, on a pass over all versions.</summary>
/// <remarks>
/// Invariants: all nodes judge by the midnight that the pass is for, and none by its own clock, which only keeps locks. A node whose
/// clock is behind that midnight leaves everything as it is: most likely the clock of whoever started the pass was wrong.
/// </remarks>
internal sealed class LifecycleVisitor(
    LifecycleDay day, RulesCatalog rules, VersionExpiry expiry, UploadAbort uploads, ClockGuard clock, TimeProvider time) : IPassVisitor
{
    /// <summary>Of a day: by how much clocks of nodes may differ while the one that is ahead starts the pass.</summary>
    private const int Tolerance = 24;

    public string Name => "lifecycle";

    public string? Obstacle => clock.FindExpiryProblem();

    /// <summary>A pass is called by its midnight.</summary>
    public static string RunOf(DateTimeOffset midnight) => midnight.ToString("O", CultureInfo.InvariantCulture);

    public static DateTimeOffset MidnightOf(string run) =>
        DateTimeOffset.ParseExact(run, "O", CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind);

    public async ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription bucket, CancellationToken cancellationToken)
    {
        ObjectResult<DatedRules?> found = await rules.FindAsync(bucket, MidnightOf(run), cancellationToken);
        return new ObjectResult<bool>(found.Error, found.Value is not null);
    }

    public async ValueTask<ObjectResult<PassScope>> FindScopeAsync(
        string run, BucketDescription bucket, CancellationToken cancellationToken)
    {
        ObjectResult<DatedRules?> found = await rules.FindAsync(bucket, MidnightOf(run), cancellationToken);
        return found.Error != ObjectError.None ? found.Error : found.Value?.Rules.FindScope() ?? PassScope.All;
    }

    public async ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken)
    {
        DateTimeOffset midnight = MidnightOf(run);
        ObjectResult<DatedRules?> found = await rules.FindAsync(passed.Bucket, midnight, cancellationToken);
        if (found.Value is not { } present || !HasCome(midnight))
        {
            return found.Error == ObjectError.None ? 0 : found.Error;
        }

        int changed = 0;
        expiry.Waiting.Enter(midnight);
        expiry.Sites.Waiting.Enter(midnight);
        LifecycleVerdict[] verdicts = [.. LifecycleJudge.Judge(present.Rules, passed, midnight, day)];
        DateTimeOffset known =
            verdicts.Length == 0 ? midnight : await expiry.Sites.FindMidnightAsync(passed.Bucket.Name, midnight, cancellationToken);

        // The rules may have changed during the wait. A site that is behind judges as the pass of an earlier night would have.
        found = verdicts.Length == 0 ? found : await rules.FindAsync(passed.Bucket, known, cancellationToken);
        if (found.Error != ObjectError.None)
        {
            return found.Error;
        }

        if (known < midnight || found.Value != present)
        {
            long due = SumBytes(verdicts);
            verdicts = found.Value is { } earlier ? [.. LifecycleJudge.Judge(earlier.Rules, passed, known, day)] : [];
            expiry.Sites.Waiting.Add(passed.Bucket.Name, known < midnight ? due - SumBytes(verdicts) : 0);
        }

        foreach (LifecycleVerdict verdict in verdicts)
        {
            DateTimeOffset now = time.GetExpiryTime();
            ObjectResult<bool> ended = await expiry.EndAsync(
                passed.Bucket, passed.Key, verdict with { Midnight = midnight }, now < known ? now : known, cancellationToken);
            if (ended.Error != ObjectError.None)
            {
                return new ObjectResult<int>(ended.Error, changed);
            }

            changed += ended.Value ? 1 : 0;
        }

        return changed;
    }

    public async ValueTask<ObjectResult<int>> VisitAsync(
        string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken)
    {
        DateTimeOffset midnight = MidnightOf(run);
        ObjectResult<DatedRules?> found = await rules.FindAsync(bucket, midnight, cancellationToken);
        if (found.Value?.Rules.FindUploadEnd(upload.Key, RecordDates.GetAgeStart(upload.Value, time.GetUtcNow()), day)?.At is not { } end
            || end > midnight
            || !HasCome(midnight))
        {
            return found.Error == ObjectError.None ? 0 : found.Error;
        }

        ObjectError aborted = await uploads.AbortAsync(bucket.Name, upload.Key, upload.UploadId, awaitsParts: true, cancellationToken);
        return aborted switch
        {
            ObjectError.None => 1,
            ObjectError.NoSuchUpload or ObjectError.NoSuchBucket => 0,
            _ => aborted,
        };
    }

    private static long SumBytes(LifecycleVerdict[] verdicts) =>
        verdicts.Where(verdict => verdict.NewClass is null).Sum(verdict => verdict.Subject.Size);

    private bool HasCome(DateTimeOffset midnight) => time.GetExpiryTime() + (day.Length / Tolerance) >= midnight;
}
