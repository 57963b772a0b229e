using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>A layout that an older release writes after a rollback survives the next upgrade.</summary>
[Trait("suite", "release")]
public sealed class RollbackLayoutTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Layout_change_after_a_rollback_survives_the_second_upgrade(int drives)
    {
        string released = RepositoryFolder.FindRelease("efb9a809");
        await using DevProcess dev = await DevProcess.StartAsync(nodes: 1, drives, released);
        StoredObjects objects = new(dev.Endpoints[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("released", 1);
        string[] layouts = Directory.GetFiles(dev.Folder, "agreement", SearchOption.AllDirectories);
        Assert.Equal(drives, layouts.Length);

        await SwitchToAsync(CairnExecutable.FilePath);
        Assert.All(layouts, layout => Assert.True(File.Exists(layout + ".new")));
        await objects.WriteAsync("upgraded", 1);

        await SwitchToAsync(released);
        (await dev.AdminAsync("layout", "stop")).EnsureSuccess();
        await objects.WriteAsync("rolled-back", 1);
        Assert.All(layouts, layout => Assert.False(File.Exists(layout + ".new")));
        string changed = await File.ReadAllTextAsync(layouts[0], TestContext.Current.CancellationToken);
        Assert.Contains("\"isStopped\": true", changed, StringComparison.Ordinal);

        await SwitchToAsync(CairnExecutable.FilePath);
        Assert.All(layouts, layout => Assert.Equal(changed, File.ReadAllText(layout)));
        Assert.All(layouts, layout => Assert.EndsWith(changed, File.ReadAllText(layout + ".new"), StringComparison.Ordinal));
        await objects.VerifyAsync();
        Assert.Equal(0, await dev.StopAsync());

        async Task SwitchToAsync(string program)
        {
            dev.InstallProgram($"exec {program} \"$@\"");
            (await dev.AdminAsync("restart", "--patience", "60")).EnsureSuccess();
        }
    }
}
