using System.Collections.Concurrent;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Rules;
using Cairn.Federation.Wire;
using Cairn.Objects.Changes;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Streams;

/// <summary>Merges what other sites offer, a bounded number at once.</summary>
/// <remarks>Each site has turns of its own, so a slow one holds up no other. Concurrency: any caller.</remarks>
internal sealed class SlotIntake(SiteContext site, SiteWork work, SiteLinks links, RuleBook rules, Traffic traffic)
{
    /// <summary>Enough to share the syncs of the drives, and to fill a long line with small objects.</summary>
    private const int SmallAtOnce = 64;

    /// <summary>Each holds some MiB of memory, so a node with little of it takes fewer.</summary>
    private readonly int _largeAtOnce = (int)Math.Max(1, site.Memory.ScaleCache(8));

    /// <summary>A transfer goes on where it was if its link is back within this time.</summary>
    private static readonly TimeSpan ResumePatience = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(ulong Site, bool IsLarge, bool IsForClient), AsyncLock> _turns = new();
    private readonly ConcurrentDictionary<ulong, DeliveryDispatcher<MergeTask, MergeTask.MergeResponse>> _nodes = new();
    private readonly ConcurrentDictionary<ConflictStrategy, long> _conflicts = new();
    private readonly OrderedDictionary<object, (ulong Site, Exception Cause)> _stuck = [];
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, bool> _otherOwners = new(StringComparer.Ordinal);

    /// <summary>Conflicts that this node has found since it started.</summary>
    public IReadOnlyDictionary<ConflictStrategy, long> Conflicts => _conflicts;

    /// <summary>Buckets whose objects were left out since this node started, because they have another owner at another site.</summary>
    public IEnumerable<string> OtherOwners => _otherOwners.Keys;

    public Quarantine Quarantine { get; } = new(site);

    public static string WorkOf(SiteMember from) => $"Replicating objects from site {from.Name}";

    /// <summary>Makes one attempt, on any node of this site.</summary>
    public async ValueTask<MergeOutcome> MergeAsync(SiteMember from, SlotState state, long drops, CancellationToken cancellationToken)
    {
        MergeTask.MergeResponse response = await _nodes.GetOrAdd(from.Id, _ => new(site.Store.Changes.Peers, MergeTask.Topic)).RunAsync(
            () => new MergeTask(from.Id, SlotCodec.Encode(state), drops),
            _ => MergeHereAsync(from, state, drops, cancellationToken),
            cancellationToken);
        await CountAsync(state, response.Outcome, cancellationToken);
        return response.Outcome;
    }

    /// <summary>Makes one attempt on this node for a client who waits, and so does not queue behind a backlog.</summary>
    public async ValueTask<MergeOutcome> MergeForClientAsync(
        SiteMember from, SlotState state, long drops, KeptIntent? intent, CancellationToken cancellationToken)
    {
        MergeOutcome outcome = await TurnsOf(from, state, isForClient: true)
            .RunAsync(() => MergeNowAsync(from, state, drops, intent, cancellationToken), cancellationToken);
        await CountAsync(state, outcome, cancellationToken);
        return outcome;
    }

    /// <summary>Runs a task of another node, which counts the outcome.</summary>
    public Task<MergeTask.MergeResponse> RunAsync(Roster roster, MergeTask task, CancellationToken cancellationToken)
    {
        SiteMember from = roster.Find(task.From) ?? throw new IOException("This node does not know the sending site.");
        return work.RunAsync(token => MergeHereAsync(from, SlotCodec.Decode(task.State), task.Drops, token), cancellationToken);
    }

    /// <summary>Keeps an intent, in the turns of clients.</summary>
    public ValueTask<IntentVote> VoteAsync(SiteMember from, WriteIntent intent, SiteCalls.Claim claim, CancellationToken token) =>
        TurnsOf(from, intent.State, isForClient: true).RunAsync(
            () => site.Replicas.Intents.VoteAsync(
                intent,
                new IntentClaim(from.Id, claim.Deadline),
                claim.Drops,
                range => ReadBytesAsync(from, SiteCalls.IntentBytes, new(intent.State.Name, range), range.Run, token),
                token),
            token);

    private AsyncLock TurnsOf(SiteMember from, SlotState state, bool isForClient) => _turns.GetOrAdd(
        (from.Id, state.Writes.Any(write => write.Size > PieceRange.MostBytes), isForClient),
        static (kind, large) => new AsyncLock(kind.IsLarge ? large : SmallAtOnce),
        _largeAtOnce);

    private async Task<MergeTask.MergeResponse> MergeHereAsync(SiteMember from, SlotState state, long drops, CancellationToken token) =>
        new(await TurnsOf(from, state, isForClient: false).RunAsync(() => MergeNowAsync(from, state, drops, intent: null, token), token));

    private async ValueTask<MergeOutcome> MergeNowAsync(
        SiteMember from, SlotState state, long drops, KeptIntent? intent, CancellationToken cancellationToken)
    {
        MergeRequest request = await rules.RequestAsync(state, cancellationToken) with
        {
            Source = new Source(this, from), Drops = drops, Intent = intent,
        };
        return await site.Replicas.MergeAsync(request, cancellationToken);
    }

    private async ValueTask CountAsync(SlotState state, MergeOutcome outcome, CancellationToken cancellationToken)
    {
        if (outcome == MergeOutcome.Conflict)
        {
            ConflictStrategy strategy = (await rules.FindAsync(state.Name.Bucket, cancellationToken)).Strategy ?? default;
            _conflicts.AddOrUpdate(strategy, 1, (_, count) => count + 1);
        }
        else if (outcome == MergeOutcome.OtherOwner)
        {
            _otherOwners[state.Name.Bucket] = true;
        }
    }

    /// <summary>Merges states, and retries each until it is done or quarantined. None holds up another.</summary>
    /// <returns>How many of them changed this site.</returns>
    public async Task<int> MergeAllAsync(SiteMember from, IReadOnlyList<SlotState> states, long drops, CancellationToken cancellationToken)
    {
        MergeOutcome?[] outcomes =
            await Task.WhenAll(states.Select(state => PersistAsync(from, state, drops, cancellationToken)));
        int changed = outcomes.Count(outcome => outcome is MergeOutcome.Applied or MergeOutcome.Conflict);
        traffic.MeterOf(from.Id).NoteReceived(changed);
        return changed;
    }

    /// <summary>Makes one attempt to merge the present state of each quarantined version.</summary>
    /// <returns>The message of the first failure, or null.</returns>
    public async ValueTask<string?> RetryQuarantinedAsync(SiteMember from, CancellationToken token)
    {
        string? cause = null;
        foreach (QuarantinedVersion version in await Quarantine.ListAsync(from, token))
        {
            try
            {
                long drops = (await site.Replicas.FindSiteAsync(token)).Drops;
                SlotState state = await new Source(this, from).ReadStateAsync(version.Name, token);
                MergeOutcome outcome = await MergeAsync(from, state, drops, token);
                if (outcome is not (MergeOutcome.BucketMissing or MergeOutcome.DateAhead))
                {
                    await Quarantine.RemoveAsync(from, version, token);
                }
            }
            catch (Exception failure) when (SiteWork.IsExpected(failure))
            {
                cause ??= failure.Message;
            }
        }

        return cause;
    }

    /// <summary>What another site knows of the same versions, in the same order.</summary>
    public async ValueTask<IReadOnlyList<SlotState>> LookUpAsync(
        SiteMember other, SiteCall<SiteCalls.LookupRequest, SiteCalls.Fence> call, IReadOnlyList<SlotState> states, CancellationToken token)
    {
        List<SlotState> known = [];
        while (known.Count < states.Count)
        {
            SiteCalls.LookupRequest request = new([.. states.Skip(known.Count).Select(state => state.Name)], WithCurrent: false);
            IReadOnlyList<SlotState> some = (await links.CallAsync(other, call, request, token)).ReadStates();
            known.AddRange(some.Count > 0 && some.Select(state => state.Name).SequenceEqual(request.Names.Take(some.Count))
                ? some
                : throw new InvalidDataException($"Site {other.Name} did not return the requested versions."));
        }

        return known;
    }

    private async Task<MergeOutcome?> PersistAsync(
        SiteMember from, SlotState state, long drops, CancellationToken cancellationToken)
    {
        object attempt = new();
        try
        {
            return await PersistAsync(from, state, drops, cause => Report(from, attempt, cause), cancellationToken);
        }
        finally
        {
            Report(from, attempt, null);
        }
    }

    private async Task<MergeOutcome?> PersistAsync(
        SiteMember from, SlotState state, long drops, Action<Exception> report, CancellationToken cancellationToken)
    {
        long? failingSince = null;
        for (int failures = 0; ; failures++)
        {
            try
            {
                if (failures > 0)
                {
                    await Task.Delay(work.PauseAfter(failures), site.Time, cancellationToken);
                }

                if (failingSince is { } since && site.Time.GetElapsedTime(since) >= Quarantine.Delay)
                {
                    failingSince = null;
                    if (await Quarantine.TryAddAsync(from, state.Name, cancellationToken))
                    {
                        return null;
                    }
                }

                MergeOutcome outcome = await MergeAsync(from, state, drops, cancellationToken);
                failingSince = null;
                if (outcome is not (MergeOutcome.BucketMissing or MergeOutcome.DateAhead))
                {
                    return outcome;
                }

                // What waits may have been removed meanwhile, with its bucket.
                drops = (await site.Replicas.FindSiteAsync(cancellationToken)).Drops;
                state = (await LookUpAsync(from, SiteCalls.Lookup, [state], cancellationToken))[0];
                if (failures > 0)
                {
                    report(new IOException(outcome == MergeOutcome.DateAhead
                        ? $"{state.Name} has a timestamp ahead of this site's clock and is delayed until the clock reaches that time. "
                            + "Synchronize the clocks."
                        : $"{state.Name} is waiting, because this site does not have its bucket or versioning setting yet."));
                }
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                failingSince = links.IsConnected(from) ? failingSince ?? site.Time.GetTimestamp() : null;
                report(SiteWork.IsExpected(failure) ? new IOException($"{state.Name}: {failure.Message}", failure) : failure);
            }
        }
    }

    /// <summary>Notes why a merge is stuck, or that it has ended. A site has a problem as long as any of its merges is stuck.</summary>
    private void Report(SiteMember from, object attempt, Exception? cause)
    {
        lock (_gate)
        {
            if (cause is not null)
            {
                _stuck[attempt] = (from.Id, cause);
            }
            else if (!_stuck.Remove(attempt))
            {
                return;
            }

            work.Note(WorkOf(from), cause ?? _stuck.Values.FirstOrDefault(other => other.Site == from.Id).Cause);
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>?> ReadBytesAsync<TRequest>(
        SiteMember from, SiteCall<TRequest, SiteCalls.Nothing> call, TRequest request, PieceRange range, CancellationToken token)
    {
        long started = site.Time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            try
            {
                Parcel<SiteCalls.Nothing> answer = await links.CallAsync(from, call, request, token);
                return answer.Runs is [var bytes] ? bytes : (ReadOnlyMemory<byte>?)null;
            }
            catch (IOException) when (range is not { Piece: 0, Offset: 0 } && site.Time.GetElapsedTime(started) < ResumePatience)
            {
                await Task.Delay(work.PauseAfter(failures), site.Time, token);
            }
        }
    }

    private sealed class Source(SlotIntake intake, SiteMember from) : ISlotSource
    {
        public ulong Site => from.Id;

        public async ValueTask<SlotState> ReadStateAsync(SlotName name, CancellationToken cancellationToken) =>
            (await intake.LookUpAsync(from, SiteCalls.Lookup, [new SlotState(name)], cancellationToken))[0];

        public ValueTask<ReadOnlyMemory<byte>?> ReadBytesAsync(SlotName name, PieceRange range, CancellationToken cancellationToken) =>
            intake.ReadBytesAsync(from, SiteCalls.Bytes, new SiteCalls.BytesRequest(name, range), range, cancellationToken);
    }
}
