using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;

namespace Cairn.Federation.Streams;

/// <summary>Hands out what this site holds: what its log names, everything in order, single states, and bytes.</summary>
/// <remarks>
/// Invariant: the log only names versions. What is sent is their state as it is now, so a change that is told twice, late or out of
/// order does no harm. What came from another site is passed on like everything else, without its bytes.
/// Concurrency: any caller.
/// </remarks>
internal sealed class SlotOffer(SiteContext site, Membership members, RuleBook rules, Traffic traffic, ItemLedger ledger, LogMarks marks)
{
    /// <summary>Larger objects are fetched, so that a batch stays small.</summary>
    public const int MostBodyBytes = 64 << 10;

    private const string FollowerPrefix = "site:";

    /// <summary>A batch ends with the group of states that takes it over this size, apart from the data that rides along.</summary>
    private const int BatchBytes = PieceRange.MostBytes;

    /// <summary>A batch takes no further segment once it has this many changes.</summary>
    private const int BatchChanges = 1000;

    private const int ReadAtOnce = 16;
    private const int WalkedAtOnce = 1000;

    /// <summary>A pull waits so long for the log to grow, and looks for changed items so often meanwhile.</summary>
    private static readonly (TimeSpan Longest, TimeSpan Period) Wait = (TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(100));

    private ChangeLog Changes => site.Store.Changes;

    /// <summary>The site that a follower of the log stands for; null: none.</summary>
    public static string? SiteOf(ChangeFollower follower) =>
        follower.Name.Split(':') is [_, string id, _] && follower.Name.StartsWith(FollowerPrefix, StringComparison.Ordinal) ? id : null;

    /// <returns>Where the log ends.</returns>
    public async ValueTask<SiteCalls.Place> FollowAsync(SiteMember from, ulong generation, CancellationToken token)
    {
        ChangeFollower[] before =
            [.. (await Changes.ListFollowersAsync(token)).Demand().Where(follower => SiteOf(follower) == Roster.NameOf(from.Id))];
        ObjectResult<ChangeFollower> taken = await Changes.FollowAsync(FollowerOf(from, generation), token);
        if (taken.Error == ObjectError.NodesOutdated)
        {
            throw new IOException(await Changes.AllowAsync(token));
        }

        foreach (ChangeFollower old in before.Where(old => old.Name != taken.Demand().Name))
        {
            await Changes.EndAsync(old.Name, token);
        }

        return new SiteCalls.Place(generation, taken.Demand().Position);
    }

    public async ValueTask<Parcel<SiteCalls.Nothing>> ConfirmAsync(
        SiteMember from, Parcel<SiteCalls.Place> request, CancellationToken token)
    {
        // Where the follower or its place is not known, its next pull tells it.
        if (request.Body.Fingerprint is not null && !await HasSegmentAsync(request.Body, token))
        {
            return new SiteCalls.Nothing();
        }

        ObjectError error = await Changes.ConfirmAsync(FollowerOf(from, request.Body.Generation), request.Body.Position, token);
        return error is ObjectError.None or ObjectError.NoSuchDocument
            ? new SiteCalls.Nothing()
            : throw new IOException($"The store returned {error}.");
    }

    public async ValueTask<Parcel<SiteCalls.PullAnswer>> PullAsync(
        SiteMember from, Parcel<SiteCalls.PullRequest> request, CancellationToken token)
    {
        long arrived = site.Time.GetTimestamp();
        (SiteCalls.Place after, int skip, long applied) = request.Body;
        traffic.MeterOf(from.Id).NoteApplied(applied);
        marks.Want();
        ChangeCursor cursor = new(Changes, FollowerOf(from, after.Generation), after.Position);
        if (await AwaitPageAsync(from, after, cursor, token) is not { } first)
        {
            return new SiteCalls.PullAnswer(null, 0);
        }

        // Under a limit for the whole site, only the transfer queue sends much data.
        long limit = traffic.GetLimit(from);
        Batch batch = new(limit > 0 && request.Body.BodyBytes > limit / 4 ? (int)(limit / 4) : request.Body.BodyBytes);
        IReadOnlyList<string> scope = await FindScopeAsync(from, token);
        ulong? fingerprint = after.Fingerprint;
        for (ChangePage? page = first; page is not null;)
        {
            int done = await ReadAsync(from, page, skip, batch, token);
            skip = done < page.Changes.Count ? done : 0;
            fingerprint = skip == 0 && page.Changes.Count > 0 ? ComputeFingerprint(page) : fingerprint;
            cursor.AdvanceTo(skip == 0 ? page.Position : cursor.Position);
            page = skip == 0 && page.Changes.Count > 0 && batch.Changes < BatchChanges && batch.StateBytes < BatchBytes
                && await cursor.ReadAsync(token) is { IsOk: true, Value: { HasGap: false, Changes.Count: > 0 } next } ? next : null;
        }

        // The mark comes first, so that the greeting announces the items that were changed before it.
        long? mark = marks.Find(cursor.Position);
        SiteCalls.PullAnswer answer = new(cursor.Position, skip)
        {
            Fingerprint = fingerprint,
            MarkMs = mark is { } time ? (long)Math.Floor(site.Time.GetElapsedTime(arrived, time).TotalMilliseconds) : null,
            Scope = [.. scope.Union(await FindScopeAsync(from, token))],
            Unreadable = batch.Unreadable,
            ServedMs = (long)site.Time.GetElapsedTime(arrived).TotalMilliseconds,
        };
        return new(answer, batch.Runs);
    }

    public async ValueTask<Parcel<SiteCalls.WalkPlace>> WalkAsync(
        SiteMember from, Parcel<SiteCalls.WalkPlace> request, CancellationToken token)
    {
        // Records of uploads with thousands of parts are large: a page of them is asked for again in smaller pieces.
        for (int limit = WalkedAtOnce; ; limit = Math.Max(1, limit / 10))
        {
            (IReadOnlyList<SlotState> states, WalkCursor? next) =
                await ReadPageAsync(request.Body.Cursor ?? WalkCursor.Start, limit, token);
            List<ReadOnlyMemory<byte>> runs = [];
            foreach (SlotState state in states)
            {
                try
                {
                    SlotState offered = await rules.OfferWithLocksAsync(state, from, token);
                    runs.AddRange(offered.IsUnknown ? [] : [SlotCodec.Encode(offered)]);
                }
                catch (RecordFormatException) when (state.Writes.Count == 0)
                {
                    // The tombstone belongs to an unparsable bucket. It stays until every site has merged it.
                    continue;
                }
            }

            if (limit == 1 || runs.Sum(run => (long)run.Length) <= BatchBytes)
            {
                await ledger.RefreshAsync(token);
                return new(new(next) { Unreadable = [.. states.Where(state => state.IsUnreadable).Select(state => state.Name)] }, runs);
            }
        }
    }

    public async ValueTask<Parcel<SiteCalls.Fence>> LookUpAsync(
        SiteMember from, Parcel<SiteCalls.LookupRequest> request, CancellationToken token)
    {
        List<SlotName> names = [.. request.Body.Names];
        if (request.Body.After is { } deadline && names is [var first, ..])
        {
            await site.Replicas.FenceAsync(first, deadline, token);
        }

        if (request.Body.WithCurrent && names is [var asked, ..]
            && await site.Replicas.FindCurrentAsync(asked, token) is { } current && !names.Exists(name => name.Slot == current))
        {
            names.Add(asked with { Slot = current });
        }

        SiteIdentity identity = await site.Replicas.FindSiteAsync(token);
        List<ReadOnlyMemory<byte>> runs = [];
        foreach (SlotName name in names.TakeWhile((_, index) => index < 3 || runs.Sum(run => run.Length) < BatchBytes))
        {
            SlotState state = identity.Shares(name.Bucket) ? await site.Replicas.ReadAsync(name, -1, token) : new SlotState(name);
            runs.Add(SlotCodec.Encode(request.Body.IsForRepair ? state : await rules.OfferWithLocksAsync(state, from, token)));
        }

        // The greeting must announce the buckets to which these states belong.
        await ledger.RefreshAsync(token);
        return new(new SiteCalls.Fence(identity.Drops), runs);
    }

    public async ValueTask<Parcel<SiteCalls.Nothing>> ReadBytesAsync(
        SiteMember from, Parcel<SiteCalls.BytesRequest> request, CancellationToken token)
    {
        (SlotName name, PieceRange range) = request.Body;
        ReadOnlyMemory<byte>? bytes = await GetsAsync(from, name, token) ? await site.Replicas.ReadBytesAsync(name, range, token) : null;
        await traffic.AwaitTurnAsync(name.Bucket, await rules.FindAsync(name.Bucket, token), bytes?.Length ?? 0, token);
        return new(new SiteCalls.Nothing(), bytes is { } run ? [run] : []);
    }

    /// <summary>Not throttled: a client waits, and an intent has a deadline.</summary>
    public async ValueTask<Parcel<SiteCalls.Nothing>> ReadBytesAsync(
        SiteMember from, Parcel<SiteCalls.IntentBytesRequest> request, CancellationToken token)
    {
        (SlotName name, IntentRange range) = request.Body;
        ReadOnlyMemory<byte>? bytes =
            await GetsAsync(from, name, token) ? await site.Replicas.Intents.ReadBytesAsync(name, range, token) : null;
        traffic.NoteSent(from, bytes?.Length ?? 0, 0);
        return new(new SiteCalls.Nothing(), bytes is { } run ? [run] : []);
    }

    // A comparison only adds, so it may skip an unparsable bucket. The sweep of a restored site must not.
    private async ValueTask<(IReadOnlyList<SlotState> States, WalkCursor? Next)> ReadPageAsync(
        WalkCursor cursor, int limit, CancellationToken token)
    {
        try
        {
            return await site.Replicas.WalkAsync(cursor, limit, token);
        }
        catch (RecordFormatException) when (cursor.Bucket.Length > 0)
        {
            BucketPage own = (await site.Store.ListBucketsAsync(cursor.Bucket, "", 1, token)).Demand();
            if (own.Buckets is not [{ IsUnparsable: true }])
            {
                throw;
            }

            BucketPage later = (await site.Store.ListBucketsAsync("", cursor.Bucket, 1, token)).Demand();
            return ([], later.Buckets is [var next] ? new WalkCursor(next.Name, "", null) : null);
        }
    }

    private async ValueTask<bool> GetsAsync(SiteMember other, SlotName name, CancellationToken token) =>
        (await rules.FindAsync(name.Bucket, token)).Reaches(other) && (await site.Replicas.FindSiteAsync(token)).Shares(name.Bucket);

    private static string FollowerOf(SiteMember other, ulong generation) =>
        $"{FollowerPrefix}{Roster.NameOf(other.Id)}:{Roster.NameOf(generation)}";

    private static ulong ComputeFingerprint(ChangePage page) =>
        page.Changes.Aggregate(0UL, (sum, change) => unchecked(sum + change.Ballot.Clock + change.Ballot.Incarnation));

    /// <summary>Whether the log has the segment that the follower has read last.</summary>
    private async ValueTask<bool> HasSegmentAsync(SiteCalls.Place place, CancellationToken token) =>
        (await Changes.PeekAsync(place.Position - 1, token)).Demand() is { Changes.Count: > 0 } page
        && (place.Fingerprint is null || place.Fingerprint == ComputeFingerprint(page));

    /// <returns>Null if the follower has expired, or if one of the two sites was restored to an earlier state.</returns>
    private async ValueTask<ChangePage?> AwaitPageAsync(
        SiteMember from, SiteCalls.Place after, ChangeCursor cursor, CancellationToken token)
    {
        (long started, string items, string follower) = (site.Time.GetTimestamp(), members.Items(), FollowerOf(from, after.Generation));
        ChangeFollower? known = (await Changes.ListFollowersAsync(token)).Demand().FirstOrDefault(other => other.Name == follower);
        if (known is null || (known.Position < after.Position && !await HasSegmentAsync(after, token)))
        {
            // A confirmation may have trimmed that segment just now.
            known = (await Changes.ListFollowersAsync(token)).Demand().FirstOrDefault(other => other.Name == follower);
            if (known?.Position != after.Position)
            {
                return null;
            }
        }

        while (true)
        {
            ObjectResult<ChangePage> read = await cursor.ReadAsync(token);
            if (read.Error == ObjectError.NoSuchDocument || read.Demand() is not { HasGap: false } page)
            {
                return null;
            }

            while (cursor.IsIdle && items == members.Items() && site.Time.GetElapsedTime(started) < Wait.Longest)
            {
                await cursor.WaitAsync(Wait.Period, token);
            }

            if (page.Changes.Count > 0 || cursor.IsIdle)
            {
                return page;
            }
        }
    }

    private async ValueTask<IReadOnlyList<string>> FindScopeAsync(SiteMember to, CancellationToken token)
    {
        await ledger.RefreshAsync(token);
        return rules.DescribeScope(to, ledger.BucketRules);
    }

    /// <returns>The number of the page's changes that have been sent.</returns>
    private async ValueTask<int> ReadAsync(SiteMember to, ChangePage page, int skip, Batch batch, CancellationToken token)
    {
        (int done, int before) = (skip, batch.Runs.Count);
        while (done < page.Changes.Count && (batch.StateBytes < BatchBytes || done == skip))
        {
            int mostBodyBytes = batch.BodyBytes <= 0 ? -1 : MostBodyBytes;
            SlotState?[] states =
                await Task.WhenAll(page.Changes.Skip(done).Take(ReadAtOnce).Select(change => ReadAsync(to, change, mostBodyBytes, token)));
            done += states.Length;
            batch.Changes += states.Length;
            foreach (SlotState state in states.OfType<SlotState>())
            {
                batch.Add(state);
            }
        }

        if (batch.Runs.Count > before)
        {
            traffic.MeterOf(to.Id)
                .NoteServed(page.Position, page.Changes.Take(done).Skip(skip).Min(change => change.Time), batch.Runs.Count - before);
        }

        return done;
    }

    private async Task<SlotState?> ReadAsync(SiteMember to, ObjectChange change, int mostBodyBytes, CancellationToken token)
    {
        if (await site.Replicas.FindSlotAsync(change, token) is not { } name)
        {
            return null;
        }

        SlotState state;
        try
        {
            state = await site.Replicas.ReadAsync(name, change.IsAmendment ? -1 : mostBodyBytes, token);
        }
        catch (IOException failure) when (failure is DataUnavailableException or RecordFormatException)
        {
            // The version or its bucket is unparsable. The other site queues the name, and asks again until it is readable or gone.
            return new SlotState(name) { IsUnreadable = true };
        }

        if (state.From == to.Id || (state = await rules.OfferWithLocksAsync(state, to, token)).IsUnknown)
        {
            return null;
        }

        ReplicationRules ofBucket = await rules.FindAsync(name.Bucket, token);
        return state.Writes is [{ Body: { } body } only] && !traffic.TryTake(name.Bucket, ofBucket, body.Length)
            ? state with { Writes = [only with { Body = null }] }
            : state;
    }

    /// <param name="bodyBytes">As in the request. Without it, the data counts toward the size of the batch.</param>
    private sealed class Batch(int? bodyBytes)
    {
        public List<ReadOnlyMemory<byte>> Runs { get; } = [];

        public List<SlotName> Unreadable { get; } = [];

        public int Changes { get; set; }

        public int StateBytes { get; private set; }

        /// <summary>How much more data may ride along.</summary>
        public int? BodyBytes { get; private set; } = bodyBytes;

        public void Add(SlotState state)
        {
            if (state.IsUnreadable)
            {
                Unreadable.Add(state.Name);
                return;
            }

            int data = BodyBytes is null ? 0 : state.Writes.Sum(write => write.Body?.Length ?? 0);
            bool fits = !(data > BodyBytes);
            state = fits ? state : state with { Writes = [.. state.Writes.Select(write => write with { Body = null })] };
            Runs.Add(SlotCodec.Encode(state));
            StateBytes += Runs[^1].Length - (fits ? data : 0);
            BodyBytes -= data;
        }
    }
}
