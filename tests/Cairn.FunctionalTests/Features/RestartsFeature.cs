using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Stops a node and starts it again.</summary>
internal sealed class RestartsFeature : Feature
{
    public override string[] Covers => ["cairn server", "job settle", "job sweep"];

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickStore();
        Run.Log($"{store}: restart");
        await store.StopAsync();
        await store.StartAsync();
        await store.ExpectAsync(Permit.Nothing);
        return true;
    }
}
