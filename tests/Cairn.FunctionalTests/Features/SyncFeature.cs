using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Runs <c>cairn sync</c> between the stores, in either direction.</summary>
internal sealed class SyncFeature : Feature
{
    public override string[] Covers => ["cairn sync"];

    public override async Task<bool> StepAsync()
    {
        ModelStore source = Run.Pick(Home, Home, Far);
        ModelStore target = Run.GetOther(source);
        bool deletes = Run.Chance(50);
        bool comparesContent = Run.Chance(50);
        string[] flags = [.. deletes ? ["--delete", "--allow-empty-source"] : (string[])[], comparesContent ? "--checksum" : "--no-verify"];
        (bool isSuccess, _) = await Commands.RunAsync(
            Run,
            CopyModel.MayFail(source.View, target.View),
            ["sync", Locate(source), Locate(target), "-q", .. flags, .. Commands.Connect(Home)]);
        await target.ExpectAsync(CopyModel.Permit(source.View, target.View, deletes));
        if (isSuccess)
        {
            CopyModel.Check(source.View, target.View, deletes, (copy, original) => comparesContent
                ? copy.Write == original.Write && !copy.IsLost
                : copy.Write == original.Write || (copy.Listed.Size == original.Listed.Size && SeemsUpToDate(copy, original)));
        }

        return true;
    }

    /// <summary>Without --checksum, a copy that was written after its source counts as up to date.</summary>
    private static bool SeemsUpToDate(SeenVersion copy, SeenVersion original) =>
        copy.Arrival >= original.Arrival || copy.Listed.ModifiedAt > DateTimeOffset.UtcNow;

    private string Locate(ModelStore store) => store == Home ? $"s3://{FeatureRun.Bucket}" : store.Address + FeatureRun.Bucket;
}
