using System.Collections.Concurrent;
using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Rules;
using Cairn.Federation.Transfers;
using Cairn.Federation.Wire;
using Cairn.Objects.Changes;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Streams;

/// <summary>Merges single states of other sites, on this node or another one.</summary>
/// <remarks>Each site has turns of its own, so a slow one holds up no other. Concurrency: any caller.</remarks>
internal sealed class SlotIntake(SiteContext site, SiteWork work, SiteLinks links, RuleBook rules, Traffic traffic, BodyFetcher fetcher)
{
    /// <summary>Enough to share the syncs of the drives.</summary>
    public const int AtOnce = 64;

    /// <summary>Each large write for which a client waits holds some MiB of memory, so a node with little of it takes fewer.</summary>
    private readonly int _largeAtOnce = (int)Math.Max(1, site.Memory.ScaleCache(8));

    private readonly ConcurrentDictionary<(ulong Site, bool IsLarge, bool IsForClient), AsyncLock> _turns = new();
    private readonly ConcurrentDictionary<ulong, DeliveryDispatcher<MergeTask, MergeTask.MergeResponse>> _nodes = new();
    private readonly ConcurrentDictionary<ConflictStrategy, long> _conflicts = new();

    /// <summary>Conflicts that this node has found since it started.</summary>
    public IReadOnlyDictionary<ConflictStrategy, long> Conflicts => _conflicts;

    public BucketMatches Matches { get; } = new();

    public int CountNodes(SiteMember from) => NodesFor(from).GetCapacity(tasksPerNode: 1);

    public ISlotSource SourceOf(SiteMember from, bool isForRepair) => new Source(this, fetcher, from) { IsForRepair = isForRepair };

    /// <summary>Makes one attempt, on any node of this site.</summary>
    public async ValueTask<MergeOutcome> MergeAsync(
        SiteMember from, SlotState state, long drops, bool isQuick, CancellationToken cancellationToken)
    {
        MergeTask task = new(from.Id, [], drops) { IsQuick = isQuick, Into = Matches.Find(from.Id, state.Name.Bucket).Value };

        // A node of an older release would fetch the data of a quick merge, and cannot decode a change of locks.
        bool isLocal = isQuick && state.Writes.Any(write => write.Body is null);
        MergeTask.MergeResponse response = await (isLocal
            ? MergeHereAsync(from, state, task, cancellationToken)
            : NodesFor(from).RunAsync(
                () => task with { State = SlotCodec.Encode(state) },
                _ => MergeHereAsync(from, state, task, cancellationToken),
                cancellationToken));
        await CountAsync(state, response.Outcome, cancellationToken);
        traffic.MeterOf(from.Id).NoteReceived(response.Outcome is MergeOutcome.Applied or MergeOutcome.Conflict ? 1 : 0);
        return response.Outcome;
    }

    /// <summary>Makes one attempt on this node for a client who waits, and so does not queue behind a backlog.</summary>
    public async ValueTask<MergeOutcome> MergeForClientAsync(
        SiteMember from, SlotState state, long drops, KeptIntent? intent, CancellationToken cancellationToken)
    {
        MergeRequest request = await rules.RequestAsync(state, cancellationToken) with
        {
            Source = new Source(this, fetcher, from) { Lane = SiteLane.Clients },
            Drops = drops,
            Intent = intent,
            Into = Matches.Find(from.Id, state.Name.Bucket),
        };
        MergeOutcome outcome =
            await TurnsOf(from, state).RunAsync(() => site.Replicas.MergeAsync(request, cancellationToken), cancellationToken);
        await CountAsync(state, outcome, cancellationToken);
        return outcome;
    }

    /// <summary>Runs a task of another node, which counts the outcome.</summary>
    public Task<MergeTask.MergeResponse> RunAsync(Roster roster, MergeTask task, CancellationToken cancellationToken)
    {
        SiteMember from = roster.Find(task.From) ?? throw new IOException("This node does not know the sending site.");
        return work.RunAsync(token => MergeHereAsync(from, SlotCodec.Decode(task.State), task, token), cancellationToken);
    }

    /// <summary>Keeps an intent, in the turns of clients.</summary>
    public ValueTask<IntentVote> VoteAsync(SiteMember from, WriteIntent intent, SiteCalls.Claim claim, CancellationToken token) =>
        TurnsOf(from, intent.State).RunAsync(
            () => site.Replicas.Intents.VoteAsync(
                intent,
                new IntentClaim(from.Id, claim.Deadline),
                claim.Drops,
                async range =>
                    (await links.CallAsync(from, SiteCalls.IntentBytes, new SiteCalls.IntentBytesRequest(intent.State.Name, range), token))
                    .Runs is [var bytes] ? bytes : (ReadOnlyMemory<byte>?)null,
                token),
            token);

    /// <summary>What another site knows of the same versions, in the same order.</summary>
    public async ValueTask<IReadOnlyList<SlotState>> LookUpAsync(
        SiteMember other,
        SiteCall<SiteCalls.LookupRequest, SiteCalls.Fence> call,
        IReadOnlyList<SlotState> states,
        CancellationToken token,
        bool isForRepair = false)
    {
        List<SlotState> known = [];
        while (known.Count < states.Count)
        {
            SiteCalls.LookupRequest request = new([.. states.Skip(known.Count).Select(state => state.Name)], WithCurrent: false)
            {
                IsForRepair = isForRepair,
            };
            IReadOnlyList<SlotState> some = (await links.CallAsync(other, call, request, token)).ReadStates();
            known.AddRange(some.Count > 0 && some.Select(state => state.Name).SequenceEqual(request.Names.Take(some.Count))
                ? some
                : throw new InvalidDataException($"Site {other.Name} did not return the requested versions."));
        }

        return known;
    }

    private DeliveryDispatcher<MergeTask, MergeTask.MergeResponse> NodesFor(SiteMember from) =>
        _nodes.GetOrAdd(from.Id, _ => new(site.Store.Changes.Peers, MergeTask.Topic));

    private AsyncLock TurnsOf(SiteMember from, SlotState state, bool isForClient = true) => _turns.GetOrAdd(
        (from.Id, state.Writes.Any(write => write.Size > PieceRange.MostBytes) && isForClient, isForClient),
        static (kind, large) => new AsyncLock(kind.IsLarge ? large : AtOnce),
        _largeAtOnce);

    private async Task<MergeTask.MergeResponse> MergeHereAsync(SiteMember from, SlotState state, MergeTask task, CancellationToken token)
    {
        // The transfer queue limits the merges that fetch data.
        using AsyncLock.Holder? turn = task.IsQuick ? await TurnsOf(from, state, isForClient: false).AcquireAsync(token) : null;
        MergeRequest request = await rules.RequestAsync(state, token) with
        {
            Source = new Source(this, fetcher, from),
            Drops = task.Drops,
            IsQuick = task.IsQuick,
            IsResumable = task.Into is not null,
            Into = task.Into is { } into ? new BucketId(into) : null,
        };
        return new(await site.Replicas.MergeAsync(request, token));
    }

    private async ValueTask CountAsync(SlotState state, MergeOutcome outcome, CancellationToken cancellationToken)
    {
        if (outcome == MergeOutcome.Conflict)
        {
            ConflictStrategy strategy = (await rules.FindAsync(state.Name.Bucket, cancellationToken)).Strategy ?? default;
            _conflicts.AddOrUpdate(strategy, 1, (_, count) => count + 1);
        }
    }

    private sealed class Source(SlotIntake intake, BodyFetcher fetcher, SiteMember from) : ISlotSource
    {
        public ulong Site => from.Id;

        public SiteLane? Lane { get; init; }

        public bool IsForRepair { get; init; }

        public async ValueTask<SlotState> ReadStateAsync(SlotName name, CancellationToken cancellationToken) =>
            (await intake.LookUpAsync(from, SiteCalls.Lookup, [new SlotState(name)], cancellationToken, IsForRepair))[0];

        public IAsyncEnumerable<ReadOnlyMemory<byte>?> ReadBytesAsync(
            SlotName name, IEnumerable<PieceRange> ranges, long size, CancellationToken cancellationToken) =>
            fetcher.ReadAsync(from, Lane ?? BodyFetcher.LaneOf(size), name, ranges, size, cancellationToken);
    }
}
