using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Xunit;
using static Cairn.FunctionalTests.Replication.ReplicatedPair;

namespace Cairn.FunctionalTests.Replication;

/// <summary>A version that changes or arrives after its successor must not become the current one at the target.</summary>
public sealed class OlderVersionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(-10)]
    public async Task The_current_version_follows_an_older_one_whose_tags_have_changed(int clockErrorMinutes)
    {
        ShiftedClock clock = new();
        await using ReplicatedPair pair = await StartAsync(isVersioned: true, clock);
        await PutAsync(pair.Source, "key", "older");
        S3ListedVersion older = await pair.Source.Client.ListVersionsAsync(Bucket, "", 1, Token).SingleAsync(Token);
        await PutAsync(pair.Source, "key", "current");

        // A new target may find the last writes before it in the change log, so it first reads past them.
        await ConnectAsync(pair.Source, pair.Target, "<Filter><Prefix>first</Prefix></Filter>");
        await PutAsync(pair.Source, "first", "new");
        await WaitForAsync(pair.Target, "first=new");
        await ConnectAsync(pair.Source, pair.Target, "");
        await PutAsync(pair.Source, "other", "new");
        await WaitForAsync(pair.Target, "first=new other=new");

        clock.Shift = TimeSpan.FromMinutes(clockErrorMinutes);
        await TagAsync(pair, older);
        await WaitForAsync(pair.Target, "first=new key=current other=new");
    }

    [Fact]
    public async Task The_retry_of_an_unreadable_version_does_not_send_its_successor_again()
    {
        await using ReplicatedPair pair = await StartAsync(isVersioned: true);
        await pair.Source.Client.PutObjectAsync(Bucket, "key", new byte[3 << 20], Token);
        S3ListedVersion lost = await pair.Source.Client.ListVersionsAsync(Bucket, "", 1, Token).SingleAsync(Token);
        File.Delete(Assert.Single(
            Directory.GetFiles(pair.Source.Folder!, "*", SearchOption.AllDirectories),
            file => file.Contains("/shards/", StringComparison.Ordinal)));
        await ConnectAsync(pair.Source, pair.Target, Existing);
        await pair.WaitForStatusAsync("failing");
        await PutAsync(pair.Source, "key", "ours");
        await WaitForAsync(pair.Target, "key=ours");
        await PutAsync(pair.Target, "key", "theirs");

        // Every change of a key retries its quarantined versions.
        await TagAsync(pair, lost);
        await PutAsync(pair.Source, "other", "new");
        await Waiting.UntilAsync(async () =>
            await pair.ReportAsync() is { SentVersions: > 1, WaitingSince: null } ? null : "The changes are not delivered.");

        Assert.Equal("key=theirs other=new", await ReadAsync(pair.Target));
    }

    [Fact]
    public async Task A_late_version_does_not_make_the_current_one_overtake_those_between()
    {
        await using ReplicatedPair pair = await StartAsync(isVersioned: true);
        await SetAsync(pair.Target, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        TaskCompletionSource repaired = new();
        await using Relay relay = new(pair.Target.Address)
        {
            BeforeWriteAsync = () => repaired.Task.IsCompleted ? Task.CompletedTask : throw new IOException("The target fails."),
        };
        relay.Open();
        await PutAsync(pair.Source, "key", "listed");
        await ConnectAsync(pair.Source, relay.Address, Existing);
        await Waiting.UntilAsync(async () => (await pair.ReportAsync()).Error is null ? "The target has not failed." : null);
        await PutAsync(pair.Source, "key", "between");
        await PutAsync(pair.Source, "key", "current");

        repaired.SetResult();

        await WaitForAsync(pair.Target, "key=current");
        Assert.Equal(3, await pair.Target.Client.ListVersionsAsync(Bucket, "", 10, Token).CountAsync(Token));
    }

    private static async Task TagAsync(ReplicatedPair pair, S3ListedVersion version)
    {
        byte[] tags = "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"u8.ToArray();
        using HttpResponseMessage tagged = await pair.Source.Client.SendRequestAsync(
            new S3Request(HttpMethod.Put, Bucket, "key") { Body = tags }.With("tagging", "").With("versionId", version.Id), Token);
    }
}
