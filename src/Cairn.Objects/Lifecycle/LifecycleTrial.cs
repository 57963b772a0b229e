using Cairn.Objects.Buckets;
using Cairn.Objects.Passes;
using Cairn.Objects.Records;

namespace Cairn.Objects.Lifecycle;

/// <summary>Goes through a part of a bucket as the next pass would, and only notes what would go.</summary>
/// <remarks>Concurrency: visits note what they find one after the other.</remarks>
internal sealed class LifecycleTrial(LifecycleRules rules, DateTimeOffset at, LifecycleDay day) : IPassVisitor
{
    private readonly Lock _gate = new();
    private readonly List<LifecycleLoss> _losses = [];

    public string Name => "lifecycle-trial";

    /// <summary>In the order of their keys.</summary>
    public IReadOnlyList<LifecycleLoss> Losses =>
        [.. _losses.OrderBy(loss => loss.Key, StringComparer.Ordinal).ThenBy(loss => loss.Version)];

    public ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription candidate, CancellationToken cancellationToken) =>
        ValueTask.FromResult<ObjectResult<bool>>(true);

    public ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken)
    {
        foreach (LifecycleVerdict verdict in LifecycleJudge.Judge(rules, passed, at, day))
        {
            if (verdict.NewClass is not null)
            {
                continue;
            }

            Note(new LifecycleLoss(verdict.Rule, passed.Key, verdict.Version.Slot.ToString(), verdict.Subject.Size, verdict switch
            {
                { IsExpiry: true } => LifecycleLossKind.Current,
                { Subject.IsDeleteMarker: true } => LifecycleLossKind.DeleteMarker,
                _ => LifecycleLossKind.Noncurrent,
            }));
        }

        return ValueTask.FromResult<ObjectResult<int>>(0);
    }

    public ValueTask<ObjectResult<int>> VisitAsync(
        string run, BucketDescription candidate, HeldUpload upload, CancellationToken cancellationToken)
    {
        if (rules.FindUploadEnd(upload.Key, RecordDates.GetAgeStart(upload.Value, at), day) is { } end && end.At <= at)
        {
            Note(new LifecycleLoss(end.Rule, upload.Key, upload.UploadId, 0, LifecycleLossKind.Upload));
        }

        return ValueTask.FromResult<ObjectResult<int>>(0);
    }

    private void Note(LifecycleLoss loss)
    {
        lock (_gate)
        {
            _losses.Add(loss);
        }
    }
}
