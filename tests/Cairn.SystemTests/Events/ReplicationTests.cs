using System.Diagnostics;
using System.Globalization;
using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using Cairn.TestRunner;
using static Cairn.SystemTests.Events.ReplicatingNode;

namespace Cairn.SystemTests.Events;

/// <summary>Replication rules between real nodes, and to a bad server.</summary>
[StartFirst]
[Nodes(2)]
[Trait("suite", "system")]
public sealed class ReplicationTests
{
    private const string Changes =
        "<Filter><And><Prefix>in/</Prefix><Tag><Key>copy</Key><Value>yes</Value></Tag></And></Filter><Transformation>"
        + "<RenamePrefix><From>in/</From><To>out/</To></RenamePrefix><RemoveMetadata>x-amz-meta-secret</RemoveMetadata>"
        + "<SetMetadata><Key>x-amz-meta-via</Key><Value>rule</Value></SetMetadata><RemoveTag>copy</RemoveTag>"
        + "<SetTags><Tag><Key>is</Key><Value>a copy</Value></Tag></SetTags></Transformation>";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Versions_arrive_once_and_in_order_over_restarts_and_do_not_come_back()
    {
        await using ReplicatingNode here = await StartAsync(isVersioned: true);
        await using ReplicatingNode there = await StartAsync(isVersioned: true);
        byte[] large = Payload.Create(1, (8 << 20) + 1);
        await here.Client.PutObjectAsync(Bucket, "large", large, Token);
        await here.PutAsync("old", "1");
        await here.PutAsync("old", "22");
        await there.SetRulesAsync(Rule(await there.AddTargetAsync(here.Node.Endpoint), "", "DeleteMarker", "ExistingObject"));
        await here.SetRulesAsync(Rule(await here.AddTargetAsync(there.Node.Endpoint), "", "DeleteMarker", "ExistingObject"));
        await here.WaitAsync(target => target is { State: "ok", SentVersions: 3 });
        await Eventually.HoldsAsync(async () => await here.ReadStatusAsync("old") == "COMPLETED");
        Assert.Equal("REPLICA", await there.ReadStatusAsync("old"));
        using (Amazon.S3.Model.GetObjectResponse copy = await there.Sdk.GetObjectAsync(Bucket, "large", Token))
        {
            using MemoryStream bytes = new();
            await copy.ResponseStream.CopyToAsync(bytes, Token);
            Assert.Equal(Payload.Hash(large), Payload.Hash(bytes.ToArray()));
            Assert.EndsWith("-2\"", copy.ETag, StringComparison.Ordinal);
        }

        await there.Node.KillAsync();
        await here.PutAsync("ü +&", "333");
        await here.Client.DeleteObjectAsync(Bucket, "old", Token);
        await here.WaitAsync(target => target.State == "failing");
        Assert.Equal("PENDING", await here.ReadStatusAsync("ü +&"));
        await here.Node.KillAsync();
        await there.Node.StartAsync();
        await here.Node.StartAsync();
        await here.WaitAsync(target => target is { State: "ok", WaitingSince: null, SentDeletes: 1 });

        // Behind all that could come back.
        await there.PutAsync("answer", "4444");
        await Eventually.HoldsAsync(async () => await here.HasAsync("answer") && await there.HasAsync("ü +&"));
        string all = $"answer:4 large:{large.Length} old: old:2 old:1 ü +&:3";
        Assert.Equal((all, all), (await here.ListAsync(), await there.ListAsync()));
        Assert.DoesNotContain(here.Node.SecretKey, here.Node.Log, StringComparison.Ordinal);
    }

    [Fact]
    [Nodes(4)]
    public async Task Another_node_of_a_cluster_goes_on_when_the_one_that_sends_is_lost()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(3, 1);
        ProcessNode[] nodes = [.. cluster.Nodes.OrderBy(node => node.Endpoint.Authority, StringComparer.Ordinal)];
        await using ReplicatingNode here = new(nodes[2], ownsNode: false), there = await StartAsync(isVersioned: false);
        await here.Client.CreateBucketAsync(Bucket, Token);
        await here.SetRulesAsync(Rule(await here.AddTargetAsync(there.Node.Endpoint), ""));
        await here.PutAsync("before", "1");
        await Eventually.HoldsAsync(() => there.HasAsync("before"));

        await there.Node.KillAsync();
        await here.PutAsync("waiting", "22");
        await nodes[0].KillAsync();
        await there.Node.StartAsync();
        await here.PutAsync("later", "333");
        await Eventually.HoldsAsync(async () => await there.ListAsync() == "before:1 later:3 waiting:2");
    }

    [Fact]
    [Nodes(4)]
    public async Task All_nodes_send_and_the_versions_of_each_key_arrive_once_and_in_order()
    {
        await using ProcessCluster cluster =
            ProcessCluster.Prepare(3, 1, _ => new Dictionary<string, string> { ["CAIRN_METRICS_ACCESS"] = "public" });
        await cluster.StartAsync();
        await using ReplicatingNode here = new(cluster.Nodes[0], ownsNode: false), there = await StartAsync(isVersioned: true);
        await here.CreateBucketAsync(isVersioned: true);
        string[] keys = [.. Enumerable.Range(0, 230).Select(number => $"key{number}")];
        await Task.WhenAll(keys.Select(key => here.PutAsync(key, "1")));
        await here.SetRulesAsync(Rule(await here.AddTargetAsync(there.Node.Endpoint), "", "DeleteMarker", "ExistingObject"));
        await Task.WhenAll(keys.Select(key => here.PutAsync(key, "22")));
        await here.WaitAsync(target => target.SentVersions == 2 * keys.Length);
        await Task.WhenAll(keys.Select(key => here.Client.DeleteObjectAsync(Bucket, key, Token)));

        RemoteTargetReport report = await here.WaitAsync(target => target.SentDeletes == keys.Length);
        Assert.Equal(("ok", 3 * keys.Length), (report.State, report.SentBytes));
        Assert.Equal(await here.ListAsync(), await there.ListAsync());
        long[] shares = [];
        await Eventually.HoldsAsync(
            async () => (shares = await Task.WhenAll(cluster.Nodes.Select(ReadShareAsync))).Sum() == report.SentVersions);
        Assert.DoesNotContain(0, shares);

        static async Task<long> ReadShareAsync(ProcessNode node)
        {
            using HttpClient http = new();
            return (await http.GetStringAsync(new Uri(node.Endpoint, "cairn/metrics"), Token)).Split('\n')
                .Where(line => line.StartsWith("cairn_replication_node_sent_versions_total", StringComparison.Ordinal))
                .Sum(line => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
        }
    }

    // The limit allows eight of these objects in flight, and the last ones wait for so long that they are postponed.
    [Fact]
    [Nodes(4)]
    public async Task A_bandwidth_limit_applies_to_the_whole_cluster()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(3, 1);
        await using ReplicatingNode here = new(cluster.Nodes[0], ownsNode: false), there = await StartAsync(isVersioned: false);
        await here.CreateBucketAsync(isVersioned: false);
        await here.SetRulesAsync(Rule(await here.AddTargetAsync(there.Node.Endpoint, bytesPerSecond: 1024), ""));
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, 22).Select(number => here.PutAsync($"key{number}", new string('x', 1024))));
        await here.WaitAsync(target => target.SentVersions == 22);
        Assert.True(clock.Elapsed > TimeSpan.FromSeconds(20), $"{clock.Elapsed}");
        Assert.Equal(await here.ListAsync(), await there.ListAsync());
    }

    [Fact]
    public async Task Resync_leaves_the_newer_object_of_the_other_side_and_the_highest_rule_decides_on_deletes()
    {
        await using ReplicatingNode here = await StartAsync(isVersioned: true);
        await using ReplicatingNode there = await StartAsync(isVersioned: true);
        string arn = await here.AddTargetAsync(there.Node.Endpoint);
        await there.SetRulesAsync(Rule(await there.AddTargetAsync(here.Node.Endpoint), ""));
        await here.SetRulesAsync(Rule(arn, "<Priority>2</Priority><Filter><Prefix>keep</Prefix></Filter>")
            + Rule(arn, "<Priority>1</Priority>", "DeleteMarker"));
        await Task.WhenAll(here.PutAsync("both", "1"), here.PutAsync("keep", "1"), here.PutAsync("last", "1"));
        await here.WaitAsync(target => target.SentVersions == 3);
        await there.PutAsync("both", "22");
        await there.WaitAsync(target => target.SentVersions == 1);

        await here.Admin.ResyncRemoteTargetAsync(arn, Token);
        await here.Client.DeleteObjectAsync(Bucket, "keep", Token);
        await here.Client.DeleteObjectAsync(Bucket, "last", Token);
        await here.WaitAsync(target => target is { State: "ok", SentDeletes: > 0 });
        Assert.Equal("both:2 both:1 keep:1 last: last:1", await there.ListAsync());
    }

    [Fact]
    public async Task Rules_choose_and_change_objects_and_a_listing_makes_up_for_a_lost_log()
    {
        await using ReplicatingNode here = await StartAsync(isVersioned: false);
        await using ReplicatingNode there = await StartAsync(isVersioned: false);
        (string, string) tagged = ("x-amz-tagging", "copy=yes");
        await there.PutAsync("out/foreign", "x");
        string arn = await here.AddTargetAsync(there.Node.Endpoint);
        await here.SetRulesAsync(Rule(arn, Changes, "Delete")
            .Replace("</Bucket>", "</Bucket><StorageClass>REDUCED_REDUNDANCY</StorageClass>", StringComparison.Ordinal));
        await here.PutAsync("in/untagged", "x");
        await here.PutAsync("other", "x", tagged);
        await here.PutAsync("in/a", "x", tagged, ("x-amz-meta-secret", "s"), ("x-amz-meta-kept", "k"), ("content-type", "a/b"));
        await here.WaitAsync(target => target.SentVersions == 1);
        S3ObjectDescription copy = (await there.Client.DescribeObjectAsync(Bucket, "out/a", Token))!;
        Assert.Equal(("a/b", "k", "rule"), (copy.ContentType, copy.Metadata["kept"], copy.Metadata["via"]));
        Assert.False(copy.Metadata.ContainsKey("secret"));
        Assert.Equal(new() { ["is"] = "a copy" }, await there.Client.ReadTagsAsync(Bucket, "out/a", Token));
        Assert.Equal("REDUCED_REDUNDANCY", (await there.Sdk.GetObjectMetadataAsync(Bucket, "out/a", Token)).StorageClass);
        Assert.Null(await here.ReadStatusAsync("in/untagged"));
        using HttpClient http = new();
        await Eventually.HoldsAsync(async () => (await http.GetStringAsync(new Uri(here.Node.Endpoint, "cairn/metrics"), Token))
            .Contains($"cairn_replication_sent_versions_total{{bucket=\"photos\",target=\"{arn}\"}} 1", StringComparison.Ordinal));

        await here.Admin.EndFollowingAsync("cairn:replication:" + arn.Split(':')[4], Token);
        await here.PutAsync("in/missed", "22", tagged);
        await here.Client.DeleteObjectAsync(Bucket, "in/a", Token);
        await here.WaitAsync(target => target.State == "failing");
        Assert.Equal(arn, await here.AddTargetAsync(there.Node.Endpoint));
        await here.WaitAsync(target => target is { State: "ok", SentVersions: 2, SentDeletes: 1 });
        Assert.Equal("out/foreign:1 out/missed:2", await there.ListAsync());

        await there.Client.DeleteObjectAsync(Bucket, "out/missed", Token);
        await here.Admin.ResyncRemoteTargetAsync(arn, Token);
        await Eventually.HoldsAsync(() => there.HasAsync("out/missed"));
    }

    [Fact]
    public async Task A_target_that_throttles_lies_or_refuses_is_reported_and_gets_everything_in_the_end()
    {
        await using ReplicatingNode here = await StartAsync(isVersioned: false);
        await using BadTarget bad = new() { Answer = static _ => 503 };
        string arn = await here.AddTargetAsync(bad.Address, bytesPerSecond: 1024);
        await here.SetRulesAsync(Rule("arn:aws:s3:::photos", ""));
        await here.PutAsync("a", "true");
        await here.WaitAsync(target => target.Error?.Contains("503", StringComparison.Ordinal) == true);
        (bad.Damages, bad.Answer) = (true, static _ => 200);
        Assert.Equal(0, (await here.WaitAsync(target => target.Error?.Contains("ETag", StringComparison.Ordinal) == true)).SentVersions);
        (bad.Answer, bad.Damages) = (static path => path == "/photos/b" ? 400 : 200, false);
        await here.PutAsync("b", "refused");
        await here.WaitAsync(target => target is { Error: null, SentVersions: 1 } && target.Refused.ContainsKey("b"));
        Assert.Equal("true", Encoding.UTF8.GetString(bad.Objects["/photos/a"].Bytes));
        await Eventually.HoldsAsync(async () => await here.ReadStatusAsync("b") == "FAILED");

        // The second of two has to wait for the bandwidth that the first has taken.
        var clock = Stopwatch.StartNew();
        await here.PutAsync("c", new string('c', 2048));
        await here.PutAsync("d", new string('d', 2048));
        await Eventually.HoldsAsync(() => bad.Objects.Count == 3);
        Assert.True(clock.Elapsed > TimeSpan.FromSeconds(1.9), $"{clock.Elapsed}");

        await here.Node.KillAsync();
        bad.Answer = static _ => 200;
        await here.Node.StartAsync();
        await here.WaitAsync(target => target.State == "ok");
        Assert.Equal("refused", Encoding.UTF8.GetString(bad.Objects["/photos/b"].Bytes));
        await Assert.ThrowsAsync<AdminException>(() => here.Admin.RemoveRemoteTargetAsync(arn, Token));
        await here.Sdk.DeleteBucketReplicationAsync(new() { BucketName = Bucket }, Token);
        await here.Admin.RemoveRemoteTargetAsync(arn, Token);
        Assert.Empty(await here.Admin.ListRemoteTargetsAsync(Token));
    }
}
