using Cairn.Client.Admin;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Rotates the master key of all stores and retires the former one. No client or replica may notice that.</summary>
internal sealed class KeyRotationFeature : Feature
{
    public override string[] Covers => ["admin RotateMasterKeys", "job rotate-keys"];

    public override int StepCount => 1;

    public override bool TryShape(ClientWrite write)
    {
        // This gives a rotation something to do, but is no rotation yet.
        ManagedKeysFeature.TryEncrypt(write);
        return false;
    }

    public override async Task StartAsync() => await new ClientWrite(Run, Home).SendAsync(this);

    public override async Task<bool> StepAsync()
    {
        Run.MasterKeys.AddDefault();
        Run.Log($"rotate to {Run.MasterKeys.Default}");
        long[] changed = await Task.WhenAll(Run.AllStores.Select(RotateAsync));

        // A bucket backup needs the keys that SSE-KMS objects have named.
        if (Run.Find<NamedKeysFeature>() is null)
        {
            Run.MasterKeys.Retire();
        }

        await Run.ExpectNoChangeAsync(Permit.Nothing);
        return changed.Sum() > 0;
    }

    private async Task<long> RotateAsync(ModelStore store)
    {
        await Waiting.UntilAsync(async () => (await store.Admin.GetEncryptionAsync(default)).Nodes
            .All(node => node.Current == Run.MasterKeys.Default)
            ? null
            : $"{store} does not read its new key.");
        RotationStatus rotation = await store.Admin.RotateMasterKeysAsync(from: null, default);
        await Waiting.UntilAsync(async () =>
        {
            rotation = (await store.Admin.GetEncryptionAsync(default)).Rotation!;
            return rotation.Ended is null ? $"{store}: the rotation does not end." : null;
        });
        Assert.Equal((Run.MasterKeys.Default, 0), (rotation.Target, rotation.Failed));
        return rotation.Changed;
    }
}
