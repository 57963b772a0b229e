using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Runs <c>cairn mirror</c> once, from the home bucket to the far one.</summary>
internal sealed class MirrorFeature : Feature
{
    public override string[] Covers => ["cairn mirror"];

    public override async Task<bool> StepAsync()
    {
        string[] flags = Run.Chance(50) ? ["--remove", "--allow-empty-source"] : [];
        (bool isSuccess, _) = await Commands.RunAsync(
            Run,
            CopyModel.MayFail(Home.View, Far.View),
            ["mirror", FeatureRun.Bucket, Far.Address + FeatureRun.Bucket, .. flags, .. Commands.Connect(Home)]);
        await Far.ExpectAsync(CopyModel.Permit(Home.View, Far.View, deletes: flags.Length > 0));
        if (isSuccess)
        {
            CopyModel.Check(Home.View, Far.View, deletes: flags.Length > 0, (copy, original) => copy.Write == original.Write);
        }

        return true;
    }
}
