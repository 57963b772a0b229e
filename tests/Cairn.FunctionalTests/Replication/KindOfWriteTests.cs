using System.Text;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;
using Xunit;
using static Cairn.FunctionalTests.Replication.ReplicatedPair;

namespace Cairn.FunctionalTests.Replication;

/// <summary>Rules send what clients write, whatever its metadata says, and nothing that the store rewrites by itself.</summary>
public sealed class KindOfWriteTests
{
    private static readonly KeyValuePair<string, string> Encrypted = new("x-amz-server-side-encryption", "AES256");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_replica_that_a_client_writes_again_is_replicated()
    {
        string[] keys = ["copied", "edited", "old-rule", "other-client", "untouched"];
        await using ReplicatedPair pair = await StartAsync();
        await ConnectAsync(pair.Source, pair.Target, "");
        await ConnectAsync(pair.Target, pair.Source, "");
        await Task.WhenAll(keys.Select(key => PutAsync(pair.Source, key, "draft", Encrypted)));
        await WaitForAsync(pair.Target, string.Join(' ', keys.Select(key => $"{key}=draft")));
        RawS3 raw = new(pair.Target.Address, new SigV4Signer(S3Server.AccessKey, S3Server.SecretKey, "us-east-1"));
        (string, string) encrypted = (Encrypted.Key, Encrypted.Value);

        await PutAsync(pair.Target, "edited", "final", Encrypted, new(ReplicaHeaders.Mark, await ReadMarkAsync("edited")));
        await raw.PutAsync("/files/old-rule", "final", encrypted, (ReplicaHeaders.Mark, await ReadMarkAsync("old-rule")));
        await raw.PutAsync(
            "/files/other-client", "final", encrypted,
            (ReplicaHeaders.Mark, await ReadMarkAsync("other-client")), ("user-agent", "editor"));
        await pair.Target.Client.CopyObjectAsync((Bucket, "copied"), (Bucket, "copied"), [Encrypted], Token);

        await WaitForAsync(pair.Source, "copied=draft edited=final old-rule=draft other-client=final untouched=draft");
        RawResponse[] responses = await Task.WhenAll(keys.Select(key => raw.GetAsync($"/files/{key}")));
        Assert.Equal(
            ["old-rule", "untouched"], keys.Where((_, index) => responses[index].Header("x-amz-replication-status") == "REPLICA"));

        async Task<string> ReadMarkAsync(string key) => (await raw.GetAsync($"/files/{key}")).Header(ReplicaHeaders.Mark)!;
    }

    [Fact]
    public async Task A_delete_spares_a_replica_that_a_client_has_edited()
    {
        await using ReplicatedPair pair = await StartAsync();
        await ConnectAsync(pair.Source, pair.Target, Deletes);
        await PutAsync(pair.Source, "edited", "draft");
        await PutAsync(pair.Source, "untouched", "draft");
        await WaitForAsync(pair.Target, "edited=draft untouched=draft");
        string mark = (await pair.Target.Client.DescribeObjectAsync(Bucket, "edited", Token))!.Metadata["cairn-replica"];
        await PutAsync(pair.Target, "edited", "final", new KeyValuePair<string, string>(ReplicaHeaders.Mark, mark));

        await pair.Source.Client.DeleteObjectAsync(Bucket, "edited", Token);
        await pair.Source.Client.DeleteObjectAsync(Bucket, "untouched", Token);

        await WaitForAsync(pair.Target, "edited=final");
        await pair.WaitForStatusAsync("ok");
        Assert.Equal("edited=final", await ReadAsync(pair.Target));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public async Task A_transition_sends_nothing_but_a_change_of_tags_does(int formerClockErrorMinutes)
    {
        ShiftedClock clock = new();
        await using ReplicatedPair pair = await StartAsync(sourceClock: clock);
        clock.Shift = TimeSpan.FromMinutes(formerClockErrorMinutes);
        await PutAsync(pair.Source, "old", "content");
        await PutAsync(pair.Source, "tagged", "content");
        clock.Shift = TimeSpan.Zero;
        await ConnectAsync(pair.Source, pair.Target, "<Filter><Prefix>none</Prefix></Filter>");
        await pair.WaitForStatusAsync("ok");
        await ConnectAsync(pair.Source, pair.Target, "");

        await SetAsync(pair.Source, "lifecycle", "<LifecycleConfiguration><Rule><Status>Enabled</Status>"
            + "<Filter><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></Filter>"
            + "<Transition><Date>2020-01-01T00:00:00Z</Date><StorageClass>STANDARD_IA</StorageClass></Transition>"
            + "</Rule></LifecycleConfiguration>");
        await pair.Source.Parts.Store.Jobs.ApplyLifecycleAsync(DateTimeOffset.UtcNow, Token);
        S3ObjectPage page = await pair.Source.Client.ListObjectsAsync(Bucket, new S3ListQuery(), Token);
        Assert.All(page.Objects, listed => Assert.Equal("STANDARD_IA", listed.StorageClass));
        byte[] tags = Encoding.UTF8.GetBytes("<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>");
        using HttpResponseMessage tagged = await pair.Source.Client.SendRequestAsync(
            new S3Request(HttpMethod.Put, Bucket, "tagged") { Body = tags }.With("tagging", ""), Token);

        await WaitForAsync(pair.Target, "tagged=content");
        await pair.WaitForStatusAsync("ok");
        Assert.Equal("tagged=content", await ReadAsync(pair.Target));
    }
}
