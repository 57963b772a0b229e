using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>Gives the voters a majority again after half of them or more have lost their drives.</summary>
/// <remarks>
/// Steps: (1) all nodes report their votes and drives, and ReformPlanner decides; (2) every survivor promises a new
/// ballot; (3) every survivor accepts the layout that retires the lost drives; (4) the replacements receive that vote.
/// Concurrency: any caller on any node. Steps (2) and (3) are a round of Paxos, so the ballots order competing calls.
/// Failure: the votes are the only state, so another call continues an interrupted one.
/// See: docs/design/formation.md.
/// </remarks>
/// <param name="nodes">All nodes.</param>
/// <param name="own">This node's part.</param>
/// <param name="environment">Provides time and randomness.</param>
/// <param name="logger">Gets a line for a completed re-formation.</param>
public sealed class ClusterReform(LinkedNodes nodes, ReformService own, StoreEnvironment environment, ILogger logger)
{
    /// <summary>The command of the remedy.</summary>
    public const string Command = "cluster reform";

    /// <summary>Nodes that have just started run competing rounds for a few seconds. This outlasts them.</summary>
    private const int MaxAttempts = 20;

    private const int MaxBackoffMs = 1000;

    /// <summary>A reachable node connects within this time.</summary>
    private static readonly TimeSpan ConnectDelay = TimeSpan.FromSeconds(1);

    /// <summary>Competing rounds raise the ballots by far less than this between steps (1) and (2).</summary>
    private static readonly TimeSpan BallotLead = TimeSpan.FromSeconds(1);

    /// <summary>Returns the command that re-forms the cluster through a running node.</summary>
    public static Remedy RemedyFor(string node) => new(Command, ["--node", node]);

    /// <summary>Shows what a re-formation would do. It changes nothing.</summary>
    public async Task<ReformPlan> PlanAsync(CancellationToken cancellationToken) =>
        (await DecideAsync(cancellationToken)).Plan;

    /// <param name="confirmed">The IDs of the drives that the operator has agreed to retire.</param>
    /// <param name="cancellationToken">After cancellation, the drives may or may not be retired.</param>
    public async Task<ReformPlan> ApplyAsync(IReadOnlyCollection<string> confirmed, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(confirmed);
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            ReformDecision decision = await DecideAsync(cancellationToken);
            ReformPlan plan = decision.Plan;
            if (plan.Outcome != ReformOutcome.Ready)
            {
                return plan;
            }

            if (!plan.Retired.Keys.All(confirmed.Contains))
            {
                return new ReformPlan(
                    ReformOutcome.Failed, "More drives are missing than the plan showed. Run the command again.");
            }

            if (await TryApplyAsync(decision, cancellationToken))
            {
                Log.Reformed(logger, plan.Survivors, plan.Replacements);
                return plan with
                {
                    Outcome = ReformOutcome.Done,
                    Message = "The cluster is re-formed. The replacements join now, and writes resume when enough of "
                        + "their drives are rebuilt. 'cairn admin status' shows the progress.",
                };
            }

            TimeSpan backoff = TimeSpan.FromMilliseconds((long)(environment.Entropy.NextUInt64() % MaxBackoffMs));
            await Task.Delay(backoff, environment.Time, cancellationToken);
        }

        return new ReformPlan(
            ReformOutcome.Failed,
            "Not every node could store the new layout. Check that the drives are writable, and run the command again.");
    }

    // (1)
    private async Task<ReformDecision> DecideAsync(CancellationToken cancellationToken)
    {
        ReformDecision decision = await AskAllAsync();
        if (decision.Plan.Outcome != ReformOutcome.NeedsNodes)
        {
            return decision;
        }

        // A link may be in its backoff, and a node that only the layout names may have no link yet.
        foreach (string name in decision.Plan.Silent)
        {
            nodes.Hurry(name);
        }

        await Task.Delay(ConnectDelay, environment.Time, cancellationToken);
        return await AskAllAsync();

        async Task<ReformDecision> AskAllAsync()
        {
            IReadOnlyList<string> names = nodes.Names;
            ReformNode?[] reports = await Task.WhenAll(names.Select((_, node) => ReadAsync(node, cancellationToken)));
            return ReformPlanner.Plan([.. reports.OfType<ReformNode>()], names);
        }
    }

    private async Task<ReformNode?> ReadAsync(int node, CancellationToken cancellationToken)
    {
        string name = nodes.Names[node];
        if (node == nodes.Self)
        {
            return await own.ReportAsync(cancellationToken) is { } report ? new ReformNode(name, report) : null;
        }

        using CallReply reply = await nodes.CallAsync(node, ReformMessages.To(ReformMessages.Report), cancellationToken);
        return reply.IsOk
            ? new ReformNode(name, ReformMessages.Read(reply.Payload, ReformJson.Default.ReformReport))
            : null;
    }

    private async Task<bool> TryApplyAsync(ReformDecision decision, CancellationToken cancellationToken)
    {
        // The ballot becomes the promise of the replacements, so it must exceed those of their predecessors.
        HybridClock clock = new(environment.Time, environment.Entropy);
        clock.Observe(Ballot.At(environment.Time.GetUtcNow() + AgreementEntry.MaxLead));
        foreach (ReformNode survivor in decision.Survivors)
        {
            clock.Observe(Ballot.At(survivor.Vote!.Promised.Time + BallotLead));
        }

        Ballot ballot = clock.Next();
        AgreementRequest prepare = new(decision.Document.Deployment, ballot);

        // (2) The plan is valid only if no survivor has accepted anything since its report.
        AcceptorState?[] promises = await AskSurvivorsAsync(prepare);
        if (decision.Survivors.Zip(promises).Any(pair => pair.Second?.Accepted != pair.First.Vote!.Accepted))
        {
            return false;
        }

        // (3)
        if ((await AskSurvivorsAsync(prepare with { Document = decision.Document })).Any(state => state is null))
        {
            return false;
        }

        // (4)
        byte[] vote = AgreementCodec.Encode(new AcceptorState(ballot, ballot, decision.Document));
        bool[] admitted = await Task.WhenAll(decision.Replacements.Select(
            node => TryAdmitAsync(NumberOf(node), new ReformAdmission(node.Report.Drives, vote), cancellationToken)));
        return !admitted.Contains(false);

        Task<AcceptorState?[]> AskSurvivorsAsync(AgreementRequest request) =>
            Task.WhenAll(decision.Survivors.Select(async node =>
            {
                AgreementReply? reply = await nodes.AskAsync(NumberOf(node), request, cancellationToken);
                return reply?.Vote == AcceptorVote.Granted ? reply.State : null;
            }));
    }

    private async Task<bool> TryAdmitAsync(int node, ReformAdmission admission, CancellationToken cancellationToken)
    {
        if (node == nodes.Self)
        {
            return await own.TryAdmitAsync(admission, cancellationToken);
        }

        Frame request = ReformMessages.To(ReformMessages.Admit);
        using CallReply reply = await nodes.CallAsync(
            node, ReformMessages.Write(request, admission, ReformJson.Default.ReformAdmission), cancellationToken);
        return reply.IsOk;
    }

    private int NumberOf(ReformNode node) => nodes.Find(node.Name)!.Value;
}
