using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Records;

namespace Cairn.Objects.Passes;

/// <summary>What a pass does with the versions and uploads that it comes to.</summary>
/// <remarks>
/// Several objects are visited at once, and one object more than once: when a node dies, another one repeats what came after the
/// last checkpoint. So a visit must look at what is there now before it changes anything, and a repeated one must do no harm.
/// What a visit throws sets the object aside; the pass goes on with the rest.
/// </remarks>
internal interface IPassVisitor
{
    /// <summary>One word that never changes: operators see it in the list of jobs, and the checkpoints are kept under it.</summary>
    string Name { get; }

    /// <summary>Whether it is shown versions that were made since the pass began, as far as the pass comes to them.</summary>
    bool SeesYounger => false;

    /// <summary>Whether a pass goes through a bucket.</summary>
    ValueTask<ObjectResult<bool>> WantsAsync(string run, BucketDescription bucket, CancellationToken cancellationToken);

    /// <summary>What of a wanted bucket the pass has to go through; what is outside may be visited all the same.</summary>
    ValueTask<ObjectResult<PassScope>> FindScopeAsync(string run, BucketDescription bucket, CancellationToken cancellationToken) =>
        ValueTask.FromResult<ObjectResult<PassScope>>(PassScope.All);

    /// <summary>Why this node must not take part now, as operators are told, such as what a ClockGuard says; null: it may.</summary>
    string? Obstacle => null;

    /// <param name="run">Which pass it is, as whoever started it said.</param>
    /// <param name="passed">What it comes to.</param>
    /// <param name="cancellationToken">The store is closing.</param>
    /// <returns>How many versions were changed; or an error, after which the visit is repeated a few times.</returns>
    ValueTask<ObjectResult<int>> VisitAsync(string run, PassedObject passed, CancellationToken cancellationToken);

    /// <summary>Visits the states that are kept for the lost versions of a bucket, before its versions.</summary>
    /// <returns>False if too few drives respond to list them.</returns>
    ValueTask<bool> TryVisitFallbacksAsync(
        string run, BucketDescription bucket, PartitionFilter? partitions, CancellationToken cancellationToken) =>
        new(true);

    /// <summary>Visits an upload that was not completed.</summary>
    ValueTask<ObjectResult<int>> VisitAsync(
        string run, BucketDescription bucket, HeldUpload upload, CancellationToken cancellationToken);
}
