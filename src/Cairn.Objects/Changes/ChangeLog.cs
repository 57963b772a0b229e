using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Caching;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Changes;

/// <summary>The change log: what was written and removed, for those who follow the store.</summary>
/// <remarks>
/// Promise: a follower is told at least once of each change that began after it was taken in, and that no later change of the
/// same version has replaced. There is no order between keys, and a change may be told before an earlier one of its key: the
/// ballots order them.
/// Cost: without followers none. The first one ends the way back to releases that know no change log.
/// Concurrency: any caller.
/// See: docs/design/change-log.md.
/// </remarks>
public sealed class ChangeLog
{
    /// <summary>A follower that was not heard of for so long is given up, so that the log does not fill the store.</summary>
    public static readonly TimeSpan MostSilence = TimeSpan.FromDays(7);

    /// <summary>Every follower is looked at with each change of the document.</summary>
    public const int MostFollowers = 100;

    /// <summary>Begins the names of the followers that are parts of the store.</summary>
    public const string OwnPrefix = "cairn:";

    /// <summary>The followers that are farthest behind are given up when the log gets longer: some GiB on each drive.</summary>
    internal const long MostSegments = 1 << 16;

    /// <summary>Segments. With fewer, a full log would change the document all the time.</summary>
    private const long SkippedAtOnce = 1024;

    private const string Name = "changes";

    /// <summary>So precisely the log knows when it last heard of a follower.</summary>
    private static readonly TimeSpan SeenPrecision = TimeSpan.FromHours(1);

    /// <summary>Whether anybody follows is asked so often, at most, while there is no answer.</summary>
    private static readonly TimeSpan Doubt = TimeSpan.FromSeconds(1);

    private readonly StoreEngine _engine;
    private readonly DocumentCatalog _documents;
    private readonly VersionRequirement _requirement;

    private readonly LogBarrier _barrier;
    private readonly RecentEvent _halfFull;
    private readonly RecentEvent _full;

    // When it was last in vain to ask who follows; 0: it was not.
    private long _failed;

    internal ChangeLog(StoreEngine engine, DocumentCatalog documents, VersionRequirement requirement, ICachePeers? peers)
    {
        _engine = engine;
        _documents = documents;
        _requirement = requirement;
        Segments = new ChangeSegments(engine, requirement);
        News = new ChangeNews(engine, peers);
        Peers = new DeliveryPeers(engine);
        Commits = new ChangeNews(engine, peers: null);
        _barrier = new LogBarrier(engine, Peers);
        Own = new OwnFollowers(engine, this);
        _halfFull = new RecentEvent(engine.Environment.Time);
        _full = new RecentEvent(engine.Environment.Time);
        engine.Environment.Resources.Add(FindShortage);
    }

    /// <summary>True if this node runs the store's own followers. Two nodes may both believe so for a while.</summary>
    public bool IsWorker => NodeOrder.OfOnline(_engine.Placement).IsFirst;

    /// <summary>The other nodes, which share the delivery of changes with this one.</summary>
    public DeliveryPeers Peers { get; }

    internal StoreEngine Engine => _engine;

    internal DocumentCatalog Documents => _documents;

    internal ChangeSegments Segments { get; }

    internal ChangeNews News { get; }

    /// <summary>Tells the merger that this node has committed a change for which somebody waits.</summary>
    internal ChangeNews Commits { get; }

    internal OwnFollowers Own { get; }

    /// <summary>Every node knows the log, so that somebody may follow it.</summary>
    internal bool IsPossible => _requirement.IsMet(ProtocolRange.WithChanges);

    /// <summary>Shortens the delay of a lone change from now on, for a follower that is sensitive to it.</summary>
    public void Hurry() => _engine.Commits.Noted = Commits.Receive;

    /// <summary>Returns a position up to which the log has every change that was acknowledged before the call.</summary>
    /// <returns>Null if too few drives confirm that.</returns>
    public async ValueTask<long?> FindCompleteAsync(CancellationToken cancellationToken) =>
        await _barrier.TryPassAsync(cancellationToken) && await FindEndAsync(cancellationToken) is { Error: ObjectError.None } end
            ? end.Value
            : null;

    /// <summary>Has every node agree that there can be followers; there is no way back to programs that know none.</summary>
    /// <returns>Null: there can. Otherwise, in a sentence, what is in the way and what to do.</returns>
    public async ValueTask<string?> AllowAsync(CancellationToken cancellationToken)
    {
        // A node that did not know of it would have nothing noted. Whoever followed first has seen to that, for ever.
        bool wasFollowed = (await _documents.ReadAsync(Name, cancellationToken)).Error == ObjectError.None;
        return wasFollowed ? null : await _requirement.EnsureEverywhereAsync(ProtocolRange.WithChanges, cancellationToken);
    }

    /// <summary>Takes a part of the store in as a follower, unless it is one. There is no way back to programs without it.</summary>
    /// <returns>Null: it follows. Otherwise, in a sentence, what is in the way and what to do.</returns>
    internal async ValueTask<string?> EnsureOwnAsync(string follower, CancellationToken cancellationToken)
    {
        if ((await FindStateAsync(cancellationToken)).Value?.Find(follower) is not null)
        {
            return null;
        }

        return await _requirement.EnsureAsync(ProtocolRange.WithUsage, cancellationToken)
            ?? await AllowAsync(cancellationToken)
            ?? (await FollowAsync(follower, cancellationToken)).Error switch
            {
                ObjectError.None => null,
                ObjectError.Conflict => $"The change log is busy or has reached its limit of {MostFollowers} followers. Try again, "
                    + "or remove a follower if the limit is reached.",
                ObjectError error => StoreFailures.Describe(error),
            };
    }

    /// <summary>Takes a follower in, from the present end of the log on. One that is there already stays where it is.</summary>
    /// <returns>NodesOutdated (AllowAsync says which), Conflict when there are too many followers, or a quorum error.</returns>
    public async ValueTask<ObjectResult<ChangeFollower>> FollowAsync(string follower, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(follower);
        if (await AllowAsync(cancellationToken) is not null)
        {
            return ObjectError.NodesOutdated;
        }

        ObjectResult<long> end = await FindEndAsync(cancellationToken);
        if (end.Error != ObjectError.None)
        {
            return end.Error;
        }

        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        ChangeFollower? taken = null;
        DocumentResult changed = await _documents.UpdateAsync(
            Name,
            document =>
            {
                ChangeLogState state = StateOf(document);
                taken = state.Find(follower);
                if (taken is not null || state.Followers.Count >= MostFollowers)
                {
                    return null;
                }

                taken = new ChangeFollower(follower, Math.Max(end.Value, state.Trimmed), now)
                {
                    IsNew = true,
                    Since = follower.StartsWith(OwnPrefix, StringComparison.Ordinal) ? now : default,
                };
                return state.With(taken).Encode();
            },
            cancellationToken);
        await NoteSeenAsync(taken, cancellationToken);
        return changed.Error != ObjectError.None ? changed.Error
            : taken is not null ? taken
            : ObjectError.Conflict;
    }

    /// <summary>Reads the page after a position. Readers use this through a <see cref="ChangeCursor"/>.</summary>
    /// <param name="follower">The name of the follower.</param>
    /// <param name="after">Null means the confirmed position. An earlier position than that gives a page with a gap.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>A page, which is empty at the end of the log; NoSuchDocument if the follower is unknown; or ReadQuorumLost.</returns>
    internal async ValueTask<ObjectResult<ChangePage>> ReadAsync(
        string follower, long? after, CancellationToken cancellationToken)
    {
        long? position = after;
        if (position is null)
        {
            ObjectResult<ChangeLogState> before = await ReadStateAsync(cancellationToken);
            if (!before.IsOk)
            {
                return before.Error;
            }

            position = before.Value.Find(follower)?.Position;
            if (position is null)
            {
                return ObjectError.NoSuchDocument;
            }
        }

        ObjectResult<IReadOnlyList<ChangeNote>> read = await Segments.ReadAsync(position.Value + 1, cancellationToken);
        if (!read.IsOk && read.Error != ObjectError.NoSuchDocument)
        {
            return read.Error;
        }

        // The state is read after the segment. A segment that was trimmed by then may be missing, or rewritten by a stalled merger.
        ObjectResult<ChangeLogState> state = await ReadStateAsync(cancellationToken);
        await NoteSeenAsync(state.Value?.Find(follower), cancellationToken);
        if (!state.IsOk)
        {
            return state.Error;
        }

        if (state.Value.Find(follower) is not { } found)
        {
            return ObjectError.NoSuchDocument;
        }

        if (found.Position > position)
        {
            ObjectResult<ChangePage> later = await ReadAsync(follower, found.Position, cancellationToken);
            return later.IsOk ? later.Value with { HasGap = after is not null } : later.Error;
        }

        return read.IsOk ? new ChangePage([.. read.Value.Select(Describe)], position.Value + 1) : new ChangePage([], position.Value);
    }

    /// <summary>The page behind a position, for whoever has seen to it that it is not trimmed. Nobody counts as heard of.</summary>
    /// <returns>A page, without changes at the end; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<ChangePage>> PeekAsync(long after, CancellationToken cancellationToken)
    {
        ObjectResult<IReadOnlyList<ChangeNote>> read = await Segments.ReadAsync(after + 1, cancellationToken);
        return read.IsOk ? new ChangePage([.. read.Value.Select(Describe)], after + 1)
            : read.Error == ObjectError.NoSuchDocument ? new ChangePage([], after)
            : read.Error;
    }

    /// <summary>The follower has dealt with everything up to a position, durably: it may go.</summary>
    /// <param name="follower">By its name.</param>
    /// <param name="position">Of a page that was read.</param>
    /// <param name="cancellationToken">It may or may not be confirmed.</param>
    /// <returns>NoSuchDocument where there is no such follower, or the log has no such position; or a quorum error.</returns>
    public async ValueTask<ObjectError> ConfirmAsync(string follower, long position, CancellationToken cancellationToken)
    {
        ObjectResult<ChangeLogState> before = await ReadStateAsync(cancellationToken);
        if (!before.IsOk)
        {
            return before.Error;
        }

        if (before.Value.Find(follower) is not { } present)
        {
            return ObjectError.NoSuchDocument;
        }

        // Beyond the end there would be changes that the follower never sees.
        if (position > present.Position
            && await Segments.ReadAsync(position, cancellationToken) is { IsOk: false, Error: ObjectError error })
        {
            return error;
        }

        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        return await ChangeAsync(
            state => state.Find(follower) is { } found
                ? state.With(found with { Position = Math.Max(found.Position, position), Seen = now })
                : null,
            end: 0,
            cancellationToken);
    }

    /// <summary>Ends the following. When nobody is left, nothing more is noted, and what there is of the log goes.</summary>
    /// <returns>NoSuchDocument where there is no such follower; or a quorum error.</returns>
    public ValueTask<ObjectError> EndAsync(string follower, CancellationToken cancellationToken) =>
        DropAsync(other => other.Name == follower, cancellationToken);

    /// <summary>Who follows.</summary>
    public async ValueTask<ObjectResult<IReadOnlyList<ChangeFollower>>> ListFollowersAsync(CancellationToken cancellationToken)
    {
        ObjectResult<ChangeLogState> state = await ReadStateAsync(cancellationToken);
        return state.IsOk
            ? new ObjectResult<IReadOnlyList<ChangeFollower>>(ObjectError.None, state.Value.Followers)
            : state.Error;
    }

    /// <summary>Gives up the followers that are too far behind, or were silent for too long.</summary>
    /// <param name="seen">The state that may say so; it is looked at again.</param>
    /// <param name="last">The last segment.</param>
    /// <param name="cancellationToken">The next pass sees to it.</param>
    internal async ValueTask GiveUpLapsedAsync(ChangeLogState seen, long last, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();
        DateTimeOffset expiry = _engine.Environment.Time.GetExpiryTime();
        NoteBacklog(seen, last);
        if (seen.Followers.Any(IsLapsed))
        {
            await DropAsync(IsLapsed, cancellationToken);
        }

        // Nobody would take the store's own followers in again, so they only lose the oldest part of what waits for them.
        if (seen.Followers.Any(MustSkip))
        {
            await ChangeAsync(state => state with { Followers = [.. state.Followers.Select(Skip)] }, end: 0, cancellationToken);
        }

        bool IsBehind(ChangeFollower follower) => follower.Position < last - MostSegments;

        bool MustSkip(ChangeFollower follower) => follower.Since != default && IsBehind(follower);

        ChangeFollower Skip(ChangeFollower follower) => MustSkip(follower)
            ? follower with { Position = last - MostSegments + SkippedAtOnce, Since = now, HasGap = true }
            : follower;

        bool IsLapsed(ChangeFollower follower) => follower.Since == default
            ? IsBehind(follower) || expiry - follower.Seen > MostSilence
            : follower.Name == ChangeListener.Follower && expiry - follower.Seen > ChangeListener.MostSilence;
    }

    private void NoteBacklog(ChangeLogState seen, long last)
    {
        long backlog = seen.Followers.Select(follower => last - follower.Position).DefaultIfEmpty().Max();
        if (backlog > MostSegments / 2)
        {
            _halfFull.Note();
        }

        if (backlog >= MostSegments - SkippedAtOnce)
        {
            _full.Note();
        }
    }

    private ResourceShortage? FindShortage()
    {
        if (!_halfFull.IsRecent)
        {
            return null;
        }

        bool isFull = _full.IsRecent;
        string state = isFull ? "is full, and drops its oldest changes" : "is more than half full";
        string message = $"The change log {state}, because a target or a site does not keep up. See 'cairn admin events' and "
            + "'cairn admin replication status'.";
        return new ResourceShortage("delivery queue", message, isFull);
    }

    /// <summary>Segments up to a number are removed.</summary>
    internal ValueTask<ObjectError> NoteRemovedAsync(long number, CancellationToken cancellationToken) =>
        ChangeAsync(state => state with { Removed = Math.Max(state.Removed, number) }, end: 0, cancellationToken);

    /// <summary>As ReadStateAsync, from memory where it is there.</summary>
    internal async ValueTask<ObjectResult<ChangeLogState>> FindStateAsync(CancellationToken cancellationToken) =>
        Describe(await _documents.FindAsync(Name, cancellationToken));

    internal async ValueTask<ObjectResult<ChangeLogState>> ReadStateAsync(CancellationToken cancellationToken) =>
        Describe(await _documents.ReadAsync(Name, cancellationToken));

    /// <summary>What a drive would note with the commit of a value, if somebody follows.</summary>
    internal ChangeKind KindOf(RegisterKey key, bool isRemoval, bool isAmendment, ReadOnlyMemory<byte> body) =>
        !IsPossible || key.Space != RegisterSpace.Objects ? ChangeKind.None
        : isRemoval ? ChangeKind.Removal
        : VersionRecordCodec.IsDeleteMarker(body.Span) ? ChangeKind.DeleteMarker
        : VersionRecordCodec.IsRecoded(body.Span) ? ChangeKind.None
        : isAmendment && _requirement.IsMet(ProtocolRange.WithUsage) ? ChangeKind.Amendment
        : ChangeKind.Put;

    /// <summary>Whether a change that began before the call is to be noted.</summary>
    /// <remarks>
    /// A look into memory for most writes. Where nobody can tell, it is noted: notes that nobody wants are dropped (ChangeMerger).
    /// </remarks>
    internal ValueTask<bool> IsFollowedAsync() =>
        _documents.TryFind(Name, out DocumentResult known) ? ValueTask.FromResult(HasFollowers(known)) : AskForFollowersAsync();

    private static ObjectResult<ChangeLogState> Describe(DocumentResult read) =>
        read.Error is ObjectError.None or ObjectError.NoSuchDocument ? StateOf(read.Document) : read.Error;

    private static bool HasFollowers(DocumentResult known) => StateOf(known.Document).Followers.Count > 0;

    private static ChangeLogState StateOf(Document? document) =>
        document?.Decode(ChangeLogState.Decode) ?? ChangeLogState.Empty;

    private ObjectChange Describe(ChangeNote change) => new()
    {
        Bucket = change.Key.Bucket,
        Key = Encoding.UTF8.GetString(change.Key.Name.Span),
        Version = change.Slot,
        Origin = change.HasOrigin ? change.Origin : null,
        Ballot = change.Ballot,
        Time = _engine.Clock.DateOf(change.Ballot),
        IsRemoval = change.Kind == ChangeKind.Removal,
        IsDeleteMarker = change.Kind == ChangeKind.DeleteMarker,
        IsAmendment = change.Kind == ChangeKind.Amendment,
    };

    internal async ValueTask<ObjectResult<long>> FindEndAsync(CancellationToken cancellationToken)
    {
        ObjectResult<ChangeLogState> state = await ReadStateAsync(cancellationToken);
        return state.IsOk ? await Segments.FindEndAsync(state.Value.Trimmed, cancellationToken) : state.Error;
    }

    private async ValueTask<ObjectError> DropAsync(Func<ChangeFollower, bool> isDropped, CancellationToken cancellationToken)
    {
        ObjectResult<long> end = await FindEndAsync(cancellationToken);
        return end.Error != ObjectError.None
            ? end.Error
            : await ChangeAsync(
                state => state.Followers.Any(isDropped)
                    ? state with { Followers = [.. state.Followers.Where(follower => !isDropped(follower))] }
                    : null,
                end.Value,
                cancellationToken);
    }

    private async ValueTask NoteSeenAsync(ChangeFollower? follower, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _engine.Environment.Time.GetUtcNow();

        // The store's own followers do not depend on this hourly write, which would only wake idle drives.
        if (follower is not null && follower.Since == default && (now - follower.Seen).Duration() > SeenPrecision)
        {
            await ChangeAsync(
                state => state.Find(follower.Name) is { } found ? state.With(found with { Seen = now }) : null,
                end: 0,
                cancellationToken);
        }
    }

    // What is trimmed by this is removed behind the caller's back (ChangeMerger).
    private async ValueTask<ObjectError> ChangeAsync(
        Func<ChangeLogState, ChangeLogState?> change, long end, CancellationToken cancellationToken)
    {
        bool isThere = false;
        DocumentResult changed = await _documents.UpdateAsync(
            Name,
            document =>
            {
                ChangeLogState? after = change(StateOf(document))?.Trim(end);
                isThere = after is not null;
                return after?.Encode();
            },
            cancellationToken);
        return changed.Error != ObjectError.None || isThere ? changed.Error : ObjectError.NoSuchDocument;
    }

    private async ValueTask<bool> AskForFollowersAsync()
    {
        TimeProvider time = _engine.Environment.Time;
        long failed = Volatile.Read(ref _failed);
        if (failed != 0 && time.GetElapsedTime(failed) < Doubt)
        {
            return true;
        }

        DocumentResult read = await _documents.ReadAsync(Name, CancellationToken.None);
        bool isKnown = read.Error is ObjectError.None or ObjectError.NoSuchDocument;
        Volatile.Write(ref _failed, isKnown ? 0 : time.GetTimestamp());
        return !isKnown || HasFollowers(read);
    }
}
