using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Xunit;
using static Cairn.FunctionalTests.Replication.ReplicatedPair;

namespace Cairn.FunctionalTests.Replication;

/// <summary>A replica whose record has outlived its data still looks complete to a HEAD request.</summary>
public sealed class LostReplicaTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_resync_sends_an_unreadable_replica_again(bool isOnlyItsStartDamaged)
    {
        byte[] content = new byte[3 << 20];
        new Random(1).NextBytes(content);
        await using ReplicatedPair pair = await StartAsync();
        await ConnectAsync(pair.Source, pair.Target, Existing);
        await pair.Source.Client.PutObjectAsync(Bucket, "large", content, Token);
        await PutAsync(pair.Source, "small", "intact");
        await Waiting.UntilAsync(async () => (await pair.ReportAsync()).SentVersions == 2 ? null : "The objects are not sent.");

        string shard = Assert.Single(
            Directory.GetFiles(pair.Target.Folder!, "*", SearchOption.AllDirectories),
            file => file.Contains("/shards/", StringComparison.Ordinal));
        if (isOnlyItsStartDamaged)
        {
            await DamageAsync(pair, shard);
        }
        else
        {
            File.Delete(shard);
        }

        await pair.ResyncAsync();

        await Waiting.UntilAsync(async () => (await pair.ReportAsync()).SentVersions > 2 ? null : "The replica is not sent again.");
        await pair.WaitForStatusAsync("ok");
        using S3Object read = await pair.Target.Client.GetObjectAsync(Bucket, "large", range: null, Token);
        using MemoryStream received = new();
        await read.Content.CopyToAsync(received, Token);
        Assert.True(content.AsSpan().SequenceEqual(received.ToArray()));
        Assert.Equal(3, (await pair.ReportAsync()).SentVersions);
    }

    /// <summary>Leaves the last byte readable, so that only the target's list of lost versions shows the damage.</summary>
    private static async Task DamageAsync(ReplicatedPair pair, string shard)
    {
        using (FileStream file = new(shard, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.Position = 10_000;
            await file.WriteAsync(new byte[100], Token);
        }

        using AdminClient admin = new(pair.Target.Options);
        await admin.StartHealAsync(new HealRequest { Verify = true }, Token);
        await Waiting.UntilAsync(async () => (await admin.ListLostAsync("", Token)).Versions.Count > 0 ? null : "The loss is not listed.");
    }
}
