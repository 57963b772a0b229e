using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Members;

/// <summary>Says what the rules mean for a bucket, a write or a site. Answers come from memory, mostly.</summary>
internal sealed class RuleBook(SiteContext site, Membership members)
{
    public async ValueTask<ReplicationRules> FindAsync(string bucket, CancellationToken cancellationToken)
    {
        ReplicationRules all = (await members.FindAsync(cancellationToken)).Rules;
        ObjectResult<BucketDescription> found = await site.Store.GetBucketAsync(bucket, cancellationToken);
        return found.Error == ObjectError.NoSuchBucket
            ? ReplicationRules.None.Within(all)
            : ReplicationRules.Of((await site.Store.GetBucketSettingsAsync(found.Demand(), cancellationToken)).Demand()).Within(all);
    }

    /// <summary>What another site gets of a state: nothing, where the rules keep its writes from that site.</summary>
    /// <remarks>An excluded loser of a conflict is left out, so that it does not keep the winner back.</remarks>
    public async ValueTask<SlotState> OfferAsync(SlotState state, SiteMember to, CancellationToken cancellationToken)
    {
        if (state.Writes.Count == 0)
        {
            return state;
        }

        ReplicationRules rules = await FindAsync(state.Name.Bucket, cancellationToken);
        SlotState rest = rules.Filter is { } filter ? state.WithoutHidden(write => !filter.Passes(state.Name.Key, write)) : state;
        return Offers(rules, rest, to) ? rest : new SlotState(state.Name);
    }

    /// <summary>Does the same, except that changes of locks reach every copy that the site got under earlier rules or tags.</summary>
    public async ValueTask<SlotState> OfferWithLocksAsync(SlotState state, SiteMember to, CancellationToken cancellationToken) =>
        await OfferAsync(state, to, cancellationToken) is var offered && (!offered.IsUnknown || !(to.Wire >= ProtocolRange.WithIntegrity))
            ? offered
            : state.ToLocks();

    /// <summary>Describes each rule that keeps objects from a site. If one of these texts disappears, the site may be owed more.</summary>
    public IReadOnlyList<string> DescribeScope(SiteMember to, IEnumerable<(string Bucket, string Json)> ofBuckets)
    {
        ReplicationRules all = members.Last.Rules;
        (string Bucket, ReplicationRules Rules)[] own =
            [.. ofBuckets.Select(one => (one.Bucket, ReplicationRules.Read(one.Json).Within(all)))];

        // A bucket's own rules can lift those of the federation.
        string exempt = string.Join(' ', own.Where(one => Describe(one.Rules) != Describe(all)).Select(one => one.Bucket));
        return
        [
            .. own.Append((Bucket: "/" + exempt, Rules: all)).Where(one => Describe(one.Rules) is not null)
                .Select(one => SharedItem.Of($"{one.Bucket} {Describe(one.Rules)}").Fingerprint),
        ];

        string? Describe(ReplicationRules rules) =>
            !rules.Reaches(to) ? "nothing" : rules.Filter is null ? null : new ReplicationRules { Filter = rules.Filter }.ToJson();
    }

    /// <summary>Whether the rules let all writes of a state go to a site.</summary>
    public static bool Offers(ReplicationRules rules, SlotState state, SiteMember to) =>
        rules.Reaches(to) && (rules.Filter is not { } filter || state.Writes.All(write => filter.Passes(state.Name.Key, write)));

    /// <summary>A request that shows what the bucket's strategy chooses.</summary>
    public async ValueTask<MergeRequest> RequestAsync(SlotState state, CancellationToken cancellationToken)
    {
        ReplicationRules rules = await FindAsync(state.Name.Bucket, cancellationToken);
        Roster roster = await members.FindAsync(cancellationToken);
        string order = rules.Strategy switch
        {
            ConflictStrategy.FirstWriteWins => "time asc",
            ConflictStrategy.SitePriority => "priority asc",
            ConflictStrategy.Custom => rules.Order ?? "",
            _ => "time desc",
        };
        return new MergeRequest(state, writes => writes.Min(Comparer<SharedWrite>.Create(
            ConflictOrder.TryParse(order, roster.PriorityOf) ?? throw new InvalidDataException($"Unsupported conflict order {order}.")))!);
    }
}
