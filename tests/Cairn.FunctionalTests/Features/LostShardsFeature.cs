using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Deletes the shard files of one drive or of all drives, heals the store, and gives up what is lost.</summary>
internal sealed class LostShardsFeature : Feature
{
    public override string[] Covers => ["admin StartHeal", "admin GiveUpLost", "job check", "job repair", "job heal", "job lost"];

    public override void Configure() => Home.DriveCount = Math.Max(Home.DriveCount, Run.Pick(1, 4));

    public override bool TryShape(ClientWrite write)
    {
        write.SizeBytes = Math.Max(write.SizeBytes, Contents.LargeBytes);
        return false;
    }

    public override async Task StartAsync() => await new ClientWrite(Run, Home).SendAsync(this);

    public override async Task<bool> StepAsync()
    {
        ModelStore store = Run.PickNode();
        if (store.View.Versions.Any(version => version.IsLost && !version.IsLocked))
        {
            await GiveUpAsync(store);
            return true;
        }

        if (!store.View.Versions.Any(IsLarge) && !await new ClientWrite(Run, store).SendAsync(this))
        {
            return false;
        }

        string[] drives = Run.Chance(50) ? store.Drives : store.Drives[..1];
        Run.Log($"{store}: lose the shards of {drives.Length} of {store.DriveCount} drives");
        await store.StopAsync();
        foreach (string drive in drives)
        {
            Array.ForEach(Directory.GetFiles(Path.Combine(drive, "shards"), "*", SearchOption.AllDirectories), File.Delete);
        }

        await store.StartAsync();
        await store.ExpectAsync(new Permit { MayLose = lost => drives.Length == store.DriveCount && IsLarge(lost) });
        await HealAsync(store);
        return true;
    }

    private static bool IsLarge(SeenVersion version) => version.Listed.Size >= Contents.LargeBytes;

    private static async Task HealAsync(ModelStore store)
    {
        HealReport report = await store.Admin.StartHealAsync(new HealRequest { Verify = true }, default);
        await Waiting.UntilAsync(async () =>
        {
            report = await store.Admin.GetHealAsync(default);
            return report.State == "done" ? null : $"{store}: the check does not end.";
        });
        Assert.True(
            report.IsWhole != store.View.Versions.Any(version => version.IsLost),
            $"{store}: the check reports {JsonSerializer.Serialize(report)}.");
    }

    private async Task GiveUpAsync(ModelStore store)
    {
        Run.Log($"{store}: give up the lost versions");
        await HealAsync(store);
        foreach (LostEntry lost in (await store.Admin.ListLostAsync("", default)).Versions.Where(lost => !lost.IsLocked))
        {
            await store.Admin.GiveUpLostAsync(lost.Id, isForced: store != Far && Run.Twin is not null, default);
        }

        await store.ExpectAsync(new Permit { MayRemove = removed => removed.IsLost, Origin = ChangeOrigin.Loss });
        Assert.DoesNotContain(store.View.Versions, version => version.IsLost && !version.IsLocked);
    }
}
