using System.Text.Json;
using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.Primitives.Clocks;

namespace Cairn.Security.Eras;

/// <summary>Ends, for good, the credentials that were issued while the clocks were ahead.</summary>
/// <remarks>
/// Purpose: such a credential is dated in the future, and would otherwise become valid when that date comes.
/// (1) Before a node issues a credential, it records a bound for its date. (2) A node that finds this bound far in the future
/// records a correction, which begins the next era. (3) A credential of an earlier era with an abandoned date is refused.
/// Failure: a store that accepts no writes still issues credentials. The node then records their dates as soon as it can.
/// Concurrency: any caller.
/// See: docs/design/clocks.md.
/// </remarks>
public sealed class CredentialEras(DocumentCatalog documents, TimeProvider time)
{
    public const string Name = "credential-eras";

    /// <summary>The message for a caller whose credential cannot be judged.</summary>
    public const string Unread = "This node has not been able to read which temporary credentials are valid. Try again.";

    /// <summary>A step that finds nothing to record does no I/O.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>A node sees a correction on its own clock. It reads the record again only for those that it has missed.</summary>
    private static readonly TimeSpan ReadPeriod = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private volatile EraRecord? _known;
    private DateTimeOffset? _unrecorded;
    private long _readAt;

    /// <summary>Returns whether a correction has ended a credential, or null if the record has not been read.</summary>
    public bool? HasEnded(IssueStamp issued) => _known?.Ends(issued); // (3)

    /// <summary>Returns the stamp for a credential that is about to be issued.</summary>
    public async ValueTask<IssueStamp> StampAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = time.GetUtcNow();
        await TryAsync(async () =>
        {
            await ReadAsync(cancellationToken);
            await RecordAsync(now, cancellationToken); // (1)
        });
        return Stamp(now);
    }

    /// <summary>Returns a stamp without I/O, for a store that does not respond.</summary>
    public IssueStamp Stamp() => Stamp(time.GetUtcNow());

    /// <summary>Reads the record if the store responds.</summary>
    public Task TryReadAsync(CancellationToken cancellationToken) => TryAsync(() => ReadAsync(cancellationToken));

    /// <summary>The step of the job that notices corrections.</summary>
    public async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        if (_known is null || time.GetElapsedTime(Volatile.Read(ref _readAt)) >= ReadPeriod)
        {
            await ReadAsync(stopping);
        }

        await RecordAsync(issued: null, stopping);
        return Pause;
    }

    private static async Task TryAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or RecordFormatException)
        {
            // The job tries again, and reports the failure.
        }
    }

    private static EraRecord Decode(Document? document)
    {
        try
        {
            return document is null ? EraRecord.Empty
                : JsonSerializer.Deserialize(document.Content.Span, EraRecordJson.Default.EraRecord) ?? EraRecord.Empty;
        }
        catch (JsonException malformed)
        {
            throw new InvalidDataException($"The document {Name} is malformed.", malformed);
        }
    }

    private IssueStamp Stamp(DateTimeOffset now)
    {
        lock (_gate)
        {
            bool isCovered = now <= _known?.IssuedUntil || now <= _unrecorded;
            _unrecorded = isCovered ? _unrecorded : now;
            return new IssueStamp(_known?.GetEra() ?? 0, now);
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken) => Take(await documents.FindAsync(Name, cancellationToken));

    private async Task RecordAsync(DateTimeOffset? issued, CancellationToken cancellationToken)
    {
        DateTimeOffset? unrecorded;
        lock (_gate)
        {
            unrecorded = _unrecorded;
        }

        if (Advance(_known!) is not null)
        {
            Take(await documents.UpdateAsync(Name, present => Advance(Decode(present)), cancellationToken));
        }

        lock (_gate)
        {
            _unrecorded = _unrecorded == unrecorded ? null : _unrecorded;
        }

        byte[]? Advance(EraRecord record)
        {
            // (2) One clock that is behind must end nothing.
            EraRecord next = record.Cover(unrecorded);
            next = time is NodeClock { IsConfirmed: false } ? next : next.Correct(time.GetUtcNow());
            next = next.Cover(issued);
            return ReferenceEquals(next, record) ? null : JsonSerializer.SerializeToUtf8Bytes(next, EraRecordJson.Default.EraRecord);
        }
    }

    private void Take(DocumentResult result)
    {
        EraRecord record = Decode(result.OrNone().Demand());
        lock (_gate)
        {
            // A slow read can return after a later one.
            _known = record.GetEra() < _known?.GetEra() ? _known : record;
            Volatile.Write(ref _readAt, time.GetTimestamp());
        }
    }
}
