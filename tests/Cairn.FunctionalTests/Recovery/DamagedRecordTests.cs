using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>Method: the only drive of a real node loses a block that held a bucket, a user and an object.</summary>
public sealed class DamagedRecordTests : IDisposable
{
    private const int OffsetInFirstBlock = 30;

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-damaged-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Only_the_object_is_lost_and_the_verdict_names_the_range_until_it_is_given_up()
    {
        KeyReceipt user = await WriteAndDamageAsync();
        await using SmallStore store = await SmallStore.StartAsync(_folder);
        using AdminClient admin = new(store.Options);
        while ((await store.Parts.Store.Lost.DescribeRangesAsync()).Count == 0 || !store.Parts.Store.Healing.GetStatus().IsWhole)
        {
            await Task.Delay(20, Token);
        }

        Assert.Equal("dataLost", (await admin.GetVerdictAsync(Token)).Code);
        await ReadAsync(store.Client, "kept");
        await AssertRefusedAsync(() => ReadAsync(store.Client, "lost"));
        using S3Client alice = new(store.Options with { AccessKey = user.AccessKey!, SecretKey = user.SecretKey! });
        await ReadAsync(alice, "kept");
        Assert.Equal(["early", "files"], (await alice.ListBucketsAsync(Token)).Select(bucket => bucket.Name));
        await alice.CreateBucketAsync("fresh", Token);
        IReadOnlyList<LostEntry> listed = (await admin.ListLostAsync("", Token)).Versions;
        Assert.Contains(listed, entry => entry is { Name: "files/lost", State: "damaged" });

        await store.Client.PutObjectAsync("files", "lost", "again"u8.ToArray(), Token);
        await ReadAsync(store.Client, "lost");
        foreach (LostEntry range in listed.Where(entry => entry.Remedy is not null))
        {
            await admin.GiveUpLostAsync(range.Id, isForced: false, Token);
        }

        Assert.Empty((await admin.ListLostAsync("", Token)).Versions);
    }

    private static async Task ReadAsync(S3Client client, string key)
    {
        using S3Object found = await client.GetObjectAsync("files", key, range: null, Token);
    }

    private static async Task AssertRefusedAsync(Func<Task> request) =>
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Assert.ThrowsAsync<S3Exception>(request)).Status);

    private string[] ListTables() => Directory.GetFiles($"{_folder}/drive/index", "*.sst");

    private async Task<KeyReceipt> WriteAndDamageAsync()
    {
        await using (SmallStore first = await SmallStore.StartAsync(_folder))
        {
            await first.PutAsync("files", "kept");
        }

        KeyReceipt user;
        await using (SmallStore second = await SmallStore.StartAsync(_folder))
        {
            using AdminClient admin = new(second.Options);
            user = await admin.AddUserAsync(new UserRequest { Name = "alice", Policies = ["readwrite"] }, Token);
            await second.Parts.Store.CreateBucketAsync("early", Token);
            await second.PutAsync("files", "lost");
        }

        string table = ListTables().Order(StringComparer.Ordinal).Last(path => File.ReadAllBytes(path).AsSpan().IndexOf("heads"u8) >= 0);
        byte[] bytes = await File.ReadAllBytesAsync(table, Token);
        bytes[OffsetInFirstBlock] ^= 1;
        await File.WriteAllBytesAsync(table, bytes, Token);
        return user;
    }
}
