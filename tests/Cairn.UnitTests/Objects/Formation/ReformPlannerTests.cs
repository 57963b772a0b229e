using Cairn.Cluster.Agreement;
using Cairn.Drives.Marks;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>Four nodes, a to d, have one drive each. The nodes a and b share a zone.</summary>
public sealed class ReformPlannerTests
{
    private static readonly string[] Names = ["a", "b", "c", "d"];

    private static readonly StoreLayout First = LayoutPlanner.PlanFirst(
        [.. Names.Select((name, number) => new LayoutDrive(new(IdOf(number)), name, $"zone{Math.Max(1, number)}"))],
        null,
        null,
        isNew: false);

    // A letter stands for a node: Survivor, Empty, Rebuilding, Ahead of its vote, of anOther store, or silent (-).
    [Theory]
    [InlineData("abcd", "SSSE", ReformOutcome.NotNeeded, 0)]
    [InlineData("abcd", "SSEE", ReformOutcome.Ready, 1)]
    [InlineData("abcd", "SSE-", ReformOutcome.Ready, 1)]
    [InlineData("abcd", "SS--", ReformOutcome.NeedsNodes, 0)]
    [InlineData("abcd", "S-EE", ReformOutcome.NeedsNodes, 0)]
    [InlineData("abcd", "--EE", ReformOutcome.NeedsNodes, 0)]
    [InlineData("abcd", "SEEE", ReformOutcome.TooFewDrives, 0)]
    [InlineData("abcd", "SREE", ReformOutcome.TooFewDrives, 0)]
    [InlineData("abcd", "SAEE", ReformOutcome.Failed, 0)]
    [InlineData("abcd", "SSOE", ReformOutcome.Failed, 0)]
    [InlineData("a", "ESSS", ReformOutcome.Ready, 1000)]
    [InlineData("a", "ESS-", ReformOutcome.NeedsNodes, 0)]
    [InlineData("abc", "EESS", ReformOutcome.Ready, 1000)]
    public void Drives_are_retired_only_with_evidence(string voters, string states, ReformOutcome outcome, int step)
    {
        StoreLayout layout = WithVoters(voters);
        ReformDecision decision = ReformPlanner.Plan(
            [.. states.Index().Where(node => node.Item != '-').Select(node => Report(layout, node.Index, node.Item))],
            Names);

        Assert.Equal(outcome, decision.Plan.Outcome);
        if (outcome == ReformOutcome.Ready)
        {
            StoreLayout next = LayoutCodec.Decode(decision.Document.Content);
            Assert.Equal((layout.Epoch + step, layout.Epoch + step), (next.CallEpoch, next.Progress.Floor));
            Assert.Equal(states.Select(state => state == 'E'), layout.Drives.Select(drive => next.IsRetired(drive.Id)));
            Assert.Equal(step > 1, decision.Plan.AtRisk[0].StartsWith("Layout changes", StringComparison.Ordinal));
        }
    }

    // The letter C stands for a survivor whose drive was aCcepted.
    [Theory]
    [InlineData("SSEE", false)]
    [InlineData("SCEE", true)]
    public void Accepted_survivor_may_revive_data(string states, bool mayRevive)
    {
        ReformPlan plan =
            ReformPlanner.Plan([.. states.Select((state, node) => Report(First, node, state))], Names).Plan;
        Assert.Equal((ReformOutcome.Ready, mayRevive), (plan.Outcome, plan.MayReviveData));
        Assert.Equal(mayRevive, plan.AtRisk[^1].Contains("may reappear", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("abcd", "abcd", 1, 0)]
    [InlineData("acd", "acd", 1, 1)]
    [InlineData("abcd", "abc", 0, 0)]
    [InlineData("a", "abcd", 0, 0)]
    [InlineData("abcd", "ab", null, 0)]
    public void Margin_counts_the_voters_beyond_a_majority(string voters, string running, int? nodes, int zones) =>
        Assert.Equal(
            nodes is { } spare ? new Margin(spare, spare, zones) : null,
            VoterMargin.Compute(WithVoters(voters), running.Contains));

    private static Guid IdOf(int number) => new(number + 1, 0, 0, new byte[8]);

    private static StoreLayout WithVoters(string voters) =>
        LayoutSteps.Stop(First.ElectVoters(voters.Select(voter => $"{voter}")), isStopped: false);

    private static ReformNode Report(StoreLayout layout, int number, char state)
    {
        Ballot ballot = new(1, 1);
        AgreedDocument document = new(new DeploymentId(IdOf(state == 'O' ? 1 : 0)), 3, LayoutCodec.Encode(layout));
        Guid[] drives = [IdOf(state == 'E' ? number + 10 : number)];
        Testimony testimony = new(new(drives[0]), [], []) { Trust = DriveTrust.Trusted, IsAccepted = state == 'C' };
        return new ReformNode(Names[number], new ReformReport(
            state == 'E' ? [] : AgreementCodec.Encode(new AcceptorState(ballot, ballot, document)),
            state == 'A' ? layout.Epoch + 1 : -1,
            drives,
            state is 'E' or 'R' ? [] : drives,
            new Dictionary<Guid, int>(),
            new NodeHistory("", [testimony]).Encode()));
    }
}
