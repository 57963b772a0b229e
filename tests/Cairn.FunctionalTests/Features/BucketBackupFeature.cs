using System.Text.RegularExpressions;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Backs up the home bucket, prunes the backup, and restores any of its points in place, far away or into a new bucket.</summary>
internal sealed partial class BucketBackupFeature : Feature
{
    private readonly List<(string Time, BucketView View)> _points = [];

    public override string[] Covers =>
    [
        "cairn backup run", "cairn backup restore", "cairn backup prune", "cairn backup verify",
        "admin AddFollower", "admin ConfirmChanges", "admin RemoveFollower",
    ];

    public override int StepCount => 5;

    /// <summary>Returns the arguments that name the backup.</summary>
    public static string[] Locate(FeatureRun run, string name)
    {
        string keyFile = Path.Combine(run.Folder, "backup-key");
        File.WriteAllText(keyFile, Convert.ToBase64String(new byte[32]));
        return [Directory.CreateDirectory(Path.Combine(run.Folder, name)).FullName, "--key-file", keyFile];
    }

    public override Task<bool> StepAsync() => _points.Count == 0 || Run.Chance(50) ? BackUpAsync() : RestoreAsync(Run.PickStore());

    public override async Task FinishAsync()
    {
        for (int point = 0; point < _points.Count; point++)
        {
            await RehearseAsync(point);
        }
    }

    [GeneratedRegex(@"run \d+ at (\S+)")]
    private static partial Regex RunTime();

    private Task<(bool IsSuccess, string Output)> RunAsync(string verb, bool mayFail, params string[] words) =>
        Commands.RunAsync(Run, mayFail, ["backup", verb, .. Locate(Run, "buckets"), FeatureRun.Bucket, .. words]);

    private string[] Select(int point) => point == _points.Count - 1 ? [] : ["--at", _points[point].Time];

    private async Task<bool> BackUpAsync()
    {
        await Home.AwaitLogAsync();
        bool isReadable = Home.View.Versions.All(version => version.CanBeCopied);
        bool mayBeNew = Run.Find<RecreatedBucketsFeature>() is not null;
        (_, string output) = await RunAsync("run", !isReadable || mayBeNew, Commands.Connect(Home));
        if (mayBeNew && output.Contains("--list", StringComparison.Ordinal))
        {
            (_, output) = await RunAsync("run", !isReadable, ["--list", .. Commands.Connect(Home)]);
        }

        Assert.Matches(RunTime(), output);
        _points.Add((RunTime().Match(output).Groups[1].Value, Home.View));
        if (Run.Chance(40))
        {
            await RunAsync("prune", mayFail: false, "--keep", "1d");
            await RunAsync("verify", mayFail: _points.Any(point => point.View.Versions.Any(version => !version.CanBeCopied)));
        }

        return true;
    }

    private async Task<bool> RestoreAsync(ModelStore target)
    {
        int point = Run.Pick([.. Enumerable.Range(0, _points.Count)]);
        BucketView saved = _points[point].View;
        bool removes = Run.Chance(50);
        bool hasSettings = Run.Chance(50);
        string[] flags = [.. removes ? ["--remove", "--allow-empty-source"] : (string[])[], .. hasSettings ? ["--settings"] : (string[])[]];

        // If both sites restored an object in one second, a listing could not tell the two writes apart.
        await Task.WhenAll(
            from store in Run.AllStores
            where store != target
            from current in saved.CurrentObjects
            select ClientWrite.AwaitNewSecondAsync(store, current.Key, current.Write));

        // A client could write at any moment of the restore, so the default retention must apply before each of its writes.
        bool isLifted = false;
        BucketReader reader = new(Run, target, FeatureRun.Bucket);
        await using Relay relay = new(target.Address)
        {
            BeforeWriteAsync = async () => isLifted |= target.View.HasDefaultRetention && !await reader.HasDefaultRetentionAsync(),
        };
        relay.Open();
        bool mayFail = target.View.IsFull || saved.CurrentObjects.Any(current => !current.CanBeCopied);
        (bool isSuccess, string output) = await RunAsync(
            "restore", mayFail || hasSettings, ["--apply", .. Select(point), .. flags, .. Commands.Connect(target, relay.Address)]);

        // A saved replication rule is refused if its target belongs to another store or bucket.
        isSuccess |= output.Contains("FAILED   setting replication: 400", StringComparison.Ordinal)
            && output.EndsWith("; 1 FAILED", StringComparison.Ordinal);

        // Versioning cannot be suspended again once object lock is on.
        isSuccess |= output.Contains("FAILED   setting versioning: 409", StringComparison.Ordinal)
            && output.EndsWith("; 1 FAILED", StringComparison.Ordinal);
        Assert.True(isSuccess || mayFail, "The restore has failed without a reason.");

        BucketView before = target.View with { Versioning = hasSettings ? "" : target.View.Versioning };
        await target.ExpectAsync(CopyModel.Permit(saved, before, removes) with { MayChangeSettings = hasSettings });
        Assert.False(isLifted && (saved.HasDefaultRetention || !hasSettings), "The restore has lifted the default retention.");
        if (isSuccess)
        {
            CopyModel.Check(saved, target.View, removes, (copy, original) => copy.IsCopyOf(original) && !copy.IsLost);
        }

        return true;
    }

    /// <summary>Restores all versions of a point into a new bucket, which must then have the same history.</summary>
    private async Task RehearseAsync(int point)
    {
        BucketView saved = _points[point].View;
        string bucket = $"rehearsal-{point}";
        (bool isSuccess, _) = await RunAsync(
            "restore",
            mayFail: saved.Versions.Any(version => !version.CanBeCopied),
            ["--apply", "--versions", "--to", bucket, .. Select(point), .. Commands.Connect(Far)]);
        BucketView restored = await new BucketReader(Run, Far, bucket).ReadAsync(BucketView.Empty, Permit.Nothing);
        foreach (string key in FeatureRun.Keys.Where(key => isSuccess || saved[key].All(version => version.CanBeCopied)))
        {
            Assert.True(
                saved[key].Length == restored[key].Length && saved[key].Zip(restored[key]).All(pair => IsCopy(pair.First, pair.Second)),
                $"The backup of {saved} has restored {restored}.");
        }

        // A version that was lost at that point, and has been healed since, was saved by a later run with the tags and locks of that time.
        static bool IsCopy(SeenVersion original, SeenVersion copy) => (original.Write, original.Encryption) == (copy.Write, copy.Encryption)
            && (original.IsLost || (original.Tags, original.RetainUntil, original.IsHeld) == (copy.Tags, copy.RetainUntil, copy.IsHeld));
    }
}
