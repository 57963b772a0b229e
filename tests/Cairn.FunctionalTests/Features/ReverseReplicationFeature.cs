using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Replicates the far bucket to the home one. Together with the other feature, that makes two directions.</summary>
internal sealed class ReverseReplicationFeature : ReplicationFeature
{
    public override int StepCount => 2;

    protected override ModelStore Source => Far;
}
