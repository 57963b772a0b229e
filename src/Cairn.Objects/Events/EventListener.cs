using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Engine.Commit;

namespace Cairn.Objects.Events;

/// <summary>The events of one bucket from now on, for a client that stays connected.</summary>
/// <remarks>Concurrency: one caller at a time. It holds nothing that has to be given back.</remarks>
public sealed class EventListener
{
    private readonly RegisterQuorum _registers;
    private readonly ChangeListener _changes;
    private readonly BucketDescription _bucket;
    private readonly EventRule[] _rules;

    internal EventListener(RegisterQuorum registers, ChangeListener changes, BucketDescription bucket, EventRule rule) =>
        (_registers, _changes, _bucket, _rules) = (registers, changes, bucket, [rule]);

    /// <summary>The first listener ends the way back to programs that send no events.</summary>
    /// <returns>Null, or in a sentence why nobody can listen now.</returns>
    public ValueTask<string?> StartAsync(CancellationToken cancellationToken) => _changes.StartAsync(cancellationToken);

    /// <summary>The events in the next piece of the log; null at its end, where asking again is cheap.</summary>
    /// <exception cref="IOException">Too few drives answer, or the listener was too slow and has missed events.</exception>
    public async ValueTask<IReadOnlyList<ObjectEvent>?> ReadAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<ObjectChange> changes = await _changes.ReadAsync(cancellationToken);
        List<ObjectEvent?> events = [];
        foreach (ObjectChange[] some in changes.Where(change => change.Bucket == _bucket.Id).Chunk(EventCatalog.AtOnce))
        {
            events.AddRange(await Task.WhenAll(
                some.Select(change => ObjectEvent.FindAsync(_registers, _bucket.Name, change, _rules, cancellationToken))));
        }

        return changes.Count == 0 ? null : [.. events.OfType<ObjectEvent>()];
    }
}
