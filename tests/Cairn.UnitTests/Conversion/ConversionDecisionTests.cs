using Cairn.Server.Conversion;
using Cairn.Server.Conversion.Nodes;
using Xunit;

namespace Cairn.UnitTests.Conversion;

/// <summary>Tests the rules by which the nodes of a cluster convert it. The drives and the copy are only modeled.</summary>
public sealed class ConversionDecisionTests
{
    private static readonly NodeReport Fresh = new() { Settings = "same", Files = "first", HasMinio = true };
    private static readonly NodeReport Empty = Fresh with { HasMinio = false };
    private static readonly ConversionRecord Final = new() { Version = 1, Finished = DateTimeOffset.UnixEpoch };

    [Fact]
    public void Random_faults_never_mix_copies_or_convert_a_finished_store_again()
    {
        for (int seed = 0; seed < 500; seed++)
        {
            Random random = new(seed);
            NodeReport[] reports = [Fresh, Fresh, Fresh, Fresh];
            bool hasServed = false;
            int faultySteps = random.Next(200);
            for (int step = 0; step < faultySteps + 400; step++)
            {
                int own = random.Next(reports.Length);
                bool isFaulty = step < faultySteps;
                if (isFaulty && random.Next(25) == 0)
                {
                    // Either MinIO has run again, or the node has lost Cairn's folders. Another node then still has any result.
                    bool mayLose = reports[own].Result is null || reports.Count(report => report.Result is not null) > 1;
                    reports[own] = mayLose && random.Next(2) == 0 ? Fresh : reports[own] with { Files = $"changed {step}" };
                }

                NodeResponse[] nodes =
                    [.. reports.Select((report, node) => At(node, isFaulty && node != own && random.Next(8) == 0 ? null : report))];
                var decision = ConversionDecision.Make(nodes, nodes[own]);
                string context = $"Seed {seed}, step {step}: {decision.Step}";
                if (decision.Step is ConversionStep.Begin or ConversionStep.Convert)
                {
                    Assert.True(!hasServed && reports.All(report => report.Result is null), context);
                }

                Assert.True(decision.Step != ConversionStep.Convert || reports.DistinctBy(report => report.Attempt).Count() == 1, context);
                bool mayServe = hasServed || reports.All(report => report.Result is not null);
                Assert.True(decision.Step != ConversionStep.Finish || mayServe, context);
                hasServed |= decision.Step == ConversionStep.Finish;
                reports[own] = Apply(decision, reports[own], $"attempt {step}");
                if (own == 0 && decision.Step == ConversionStep.Convert && reports.All(report => report.HasStore) && random.Next(3) == 0)
                {
                    reports[own] = reports[own] with { Result = Final with { IsPending = true } };
                }
            }

            Assert.True(reports.All(report => report.Result == Final), $"Seed {seed} did not finish.");
        }
    }

    [Fact]
    public void A_copy_starts_over_if_any_node_has_other_files_or_has_lost_its_part()
    {
        NodeReport begun = Apply(Decide(At(0, Fresh), At(1, Fresh)), Fresh, "attempt") with { HasStore = true };
        Assert.Equal(ConversionStep.Convert, Decide(At(0, begun), At(1, begun)).Step);
        Assert.Equal(ConversionStep.Begin, Decide(At(0, begun), At(1, begun with { Files = "other" })).Step);
        Assert.Equal(ConversionStep.Begin, Decide(At(0, begun), At(1, Fresh)).Step);

        // A mistyped key on one node must not cost the copy.
        NodeReport mistyped = begun with { Settings = "other", Files = "other" };
        AssertDecision(ConversionStep.Wait, "node1 to have the same", At(0, begun), At(1, mistyped));
    }

    [Fact]
    public void A_node_that_cannot_take_part_is_named()
    {
        NodeResponse ordinary = At(1, null) with { IsOrdinary = true };
        AssertDecision(ConversionStep.Wait, "node1 to run Cairn", At(0, Fresh), At(1, null));
        AssertDecision(ConversionStep.Wait, "node1 to take part", At(0, Fresh), ordinary);
        AssertDecision(ConversionStep.Fail, "mounted on node1", At(0, Fresh with { HasMounts = true }), At(1, Empty));
    }

    [Fact]
    public void A_node_with_empty_drives_starts_as_usual_only_if_no_other_node_converts()
    {
        NodeResponse ordinary = At(1, null) with { IsOrdinary = true };
        Assert.Equal(ConversionStep.Skip, Decide(At(0, Empty), At(1, Empty)).Step);
        Assert.Equal(ConversionStep.Skip, Decide(At(0, Empty), ordinary, At(2, null)).Step);
        Assert.Equal(ConversionStep.Wait, Decide(At(0, Empty), At(1, Empty), At(2, null)).Step);
        Assert.Equal(ConversionStep.Begin, Decide(At(0, Empty), At(1, Fresh)).Step);
        Assert.Equal(ConversionStep.Finish, Decide(At(0, Empty), At(1, new NodeReport { Result = Final }), At(2, null)).Step);
    }

    private static NodeResponse At(int node, NodeReport? report) => new($"node{node}", report);

    private static ConversionDecision Decide(params NodeResponse[] nodes) => ConversionDecision.Make(nodes, nodes[0]);

    private static void AssertDecision(ConversionStep step, string reason, params NodeResponse[] nodes)
    {
        Assert.Equal(step, Decide(nodes).Step);
        Assert.Contains(reason, Decide(nodes).Reason, StringComparison.Ordinal);
    }

    private static NodeReport Apply(ConversionDecision decision, NodeReport own, string newAttempt) => decision.Step switch
    {
        ConversionStep.Begin =>
            own with { Attempt = decision.Record!.Attempt ?? newAttempt, Inputs = decision.Record.Inputs, HasStore = false },
        ConversionStep.Convert => own with { HasStore = true },
        ConversionStep.Accept or ConversionStep.Finish => own with { Result = decision.Record },
        _ => own,
    };
}
