using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Clocks;

/// <summary>Records the time in a document, so that a node can recognize a start with a clock that is far ahead or behind.</summary>
/// <remarks>
/// Invariant: only a time that the node trusts, or that an operator has confirmed, is recorded.
/// Failure: until the record has been read, nothing expires on this node.
/// See: docs/design/clocks.md.
/// </remarks>
public sealed class ClockRecord
{
    internal const string Name = "clock";

    /// <summary>A confirmation through another node takes effect here within this time. Most steps do no I/O.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly StoreEngine _engine;
    private readonly DocumentCatalog _documents;
    private readonly VersionRequirement _requirement;
    private volatile RecordedTime? _known;

    internal ClockRecord(StoreEngine engine, DocumentCatalog documents, VersionRequirement requirement)
    {
        _engine = engine;
        _documents = documents;
        _requirement = requirement;
    }

    /// <summary>Compares the node's clock with the record, and keeps the record current until the store is closed.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_engine.Environment.Time is not NodeClock clock)
        {
            return;
        }

        try
        {
            await ReadAsync(clock, cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or RecordFormatException)
        {
            // The job tries again, and reports the failure.
        }

        Job job = _engine.Jobs.Add(Name);
        _engine.Background.Start(stopping => job.RunAsync(token => StepAsync(clock, token), stopping));
    }

    /// <summary>Returns the reason why this node's time must not be confirmed, or null. Ask before ConfirmAsync.</summary>
    public string? FindObstacle()
    {
        TimeProvider time = _engine.Environment.Time;
        if (time is NodeClock { IsConfirmed: false })
        {
            return "The clocks of most nodes have not agreed yet. Start the nodes that are offline, and synchronize the clocks.";
        }

        DateTimeOffset now = time.GetUtcNow();
        return StoredTime.IsReset(now) ? $"The clock shows {now:yyyy-MM-dd}, which is in the past. Correct the clock." : null;
    }

    /// <summary>Records the present time as correct, which lets expiry resume and resets the floor on all nodes.</summary>
    /// <returns>None, or the error from writing the document.</returns>
    public async ValueTask<ObjectError> ConfirmAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        RecordedTime confirmed = new(now) { Confirmed = now };
        DocumentResult written = await _documents.UpdateAsync(Name, _ => Encode(confirmed), cancellationToken);
        if (written.IsOk && _engine.Environment.Time is NodeClock clock)
        {
            clock.CompareWithRecord(confirmed);
            _known = confirmed;
        }

        return written.Error;
    }

    private static byte[] Encode(RecordedTime record) =>
        JsonSerializer.SerializeToUtf8Bytes(record, RecordedTimeJson.Default.RecordedTime);

    private static RecordedTime? Decode(Document? document)
    {
        try
        {
            return document is null ? null : JsonSerializer.Deserialize(document.Content.Span, RecordedTimeJson.Default.RecordedTime);
        }
        catch (JsonException malformed)
        {
            throw new InvalidDataException(
                "The store's recorded time is malformed. If the clock is right, run: cairn admin clock confirm", malformed);
        }
    }

    private async ValueTask ReadAsync(NodeClock clock, CancellationToken cancellationToken)
    {
        _known = Decode((await _documents.FindAsync(Name, cancellationToken)).OrNone().Demand());
        clock.CompareWithRecord(_known);
    }

    private async ValueTask<TimeSpan?> StepAsync(NodeClock clock, CancellationToken stopping)
    {
        if (clock.AwaitsRecord || clock.HeldAt is not null || clock.IsBehind)
        {
            await ReadAsync(clock, stopping);
        }

        // The first document would prevent a rollback of a store that has none. Such a store has no locks or rules either.
        if (!clock.IsConfirmed || clock.HeldAt is not null || !_requirement.IsMet(ProtocolRange.WithDocuments))
        {
            return Pause;
        }

        DateTimeOffset now = clock.GetExpiryTime();
        DateTimeOffset? confirmed = _known?.Confirmed;
        DateTimeOffset? floor = clock.Floor;
        bool isFloorInUse = clock.IsFloorInUse;
        if (Advance(_known) is not null)
        {
            _known = Decode((await _documents.UpdateAsync(Name, present => Advance(Decode(present)), stopping)).OrNone().Demand());
            clock.CompareWithRecord(_known);
        }

        return Pause;

        // This node's floor is obsolete if it has not yet seen the last confirmation.
        byte[]? Advance(RecordedTime? present) =>
            RecordedTime.Advance(present, now, present?.Confirmed == confirmed ? floor : null, isFloorInUse) is { } next
                ? Encode(next)
                : null;
    }
}
