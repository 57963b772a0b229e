using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.FunctionalTests.Features.Model;
using Cairn.FunctionalTests.Recovery;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Backs up the whole home store, loses its machine, and restores any restore point on a new one.</summary>
internal sealed class StoreBackupFeature : Feature
{
    private readonly List<Point> _points = [];

    public override string[] Covers => ["cairn server", "job backup"];

    public override int StepCount => 3;

    private BackupPlace Place => new(Path.Combine(Run.Folder, "store-backup"), new BackupKey(new byte[32]), Server: null);

    public override async Task<bool> StepAsync()
    {
        if (_points.Count == 0 || Run.Chance(25))
        {
            await BackUpAsync();
            return false;
        }

        // Chance alone rarely puts a delivery on both sides of a restore.
        bool delivers = Home.Outbox.Arn is not null && Run.Chance(50);
        if (delivers)
        {
            await new ClientWrite(Run, Home).SendAsync();
            await Deliveries.RunAsync(Run);
        }

        await RestoreAsync(Run.Pick([.. _points]));
        if (delivers)
        {
            await Deliveries.RunAsync(Run);
        }

        return true;
    }

    public override Task FinishAsync() => Run.Used.Add(Name) ? RestoreAsync(_points[^1]) : Task.CompletedTask;

    private async Task BackUpAsync()
    {
        Run.Log("home: back up the store");
        List<Action> rewinds = [];
        Func<Task> backUp = async () =>
        {
            await using SmallStore store = new(Home.Node.Parts, Home.Address, []);
            BackupProgress progress = await store.BackUpAsync(Place.Open(Run.Log));
            Assert.InRange(progress.FailureCount, 0, Home.View.Versions.Count(version => version.IsLost));
        };
        foreach (Feature feature in Run.Features)
        {
            Func<Task> inner = backUp;
            backUp = async () => rewinds.Add(await feature.SaveAsync(inner));
        }

        await backUp();
        _points.Add(new Point(Run.Step, DateTimeOffset.UtcNow, Home.View, Home.Outbox.Save(), rewinds));
    }

    private async Task RestoreAsync(Point point)
    {
        Run.Log($"home: restore the store as of step {point.Step}");
        string[] damaged = [.. point.View.Versions.Where(version => version.IsLost).Select(version => version.Key)];
        await Home.StopAsync();
        Home.ReplaceMachine();
        Run.MasterKeys.WriteAll();
        await Home.StartAsync(model => model with
        {
            Backup = new() { RestoreFrom = Place, RestoreAt = point.Time, IsPartialRestoreAllowed = damaged.Length > 0 },
        });

        // Where the newest version of a key could not be saved, an earlier one takes its place.
        Home.View = point.View with { Versions = Array.FindAll(point.View.Versions, version => !version.IsLost) };
        Difference difference = await Home.ExpectAsync(new Permit { MayAdd = added => damaged.Contains(added.Key) });
        Home.SiteChanges.Restore(Home.View);
        point.RewindOutbox(point.Step, difference.After, Far.View);
        point.Rewinds.ForEach(rewind => rewind());
    }

    private sealed record Point(
        int Step, DateTimeOffset Time, BucketView View, Action<int, BucketView, BucketView> RewindOutbox, List<Action> Rewinds);
}
