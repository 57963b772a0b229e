using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Security.Identities;
using Cairn.Security.Identities.Records;
using Cairn.Security.Keys;
using Cairn.Security.Limits;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Identities;

public sealed class StorageLimitTests
{
    private static readonly TimeSpan CountTime = TimeSpan.FromSeconds(90);

    [Theory]
    [InlineData(100, 0, ObjectError.AccountQuotaExceeded)]
    [InlineData(0, 100, ObjectError.KeyQuotaExceeded)]
    [InlineData(100, 150, ObjectError.AccountQuotaExceeded)]
    public void Parts_count_on_all_nodes_until_their_upload_ends(long accountBytes, long keyBytes, ObjectError exceeded) =>
        StoreFixture.RunSeed(
            async fixture =>
            {
                WriteQuota quota = new(0, accountBytes, keyBytes);
                (await fixture.Store.PutAsync(StoreFixture.Request("object") with { Quota = quota }, Body(20), default)).Demand();
                PartRequest first = new(StoreFixture.Bucket, "a", await fixture.CreateUploadAsync("a"), 1) { Quota = quota };
                PartRequest second = first with { Key = "b", UploadId = await fixture.CreateUploadAsync("b") };
                await fixture.DelayAsync(CountTime);

                ObjectError[] racing = await Task.WhenAll(Enumerable.Range(1, 4).Select(
                    async number => (await fixture.Store.PutPartAsync(first with { Number = number }, Body(30), default)).Error));
                Assert.Equal([ObjectError.None, ObjectError.None, exceeded, exceeded], racing.Order().ToArray());
                Assert.Equal(exceeded, (await fixture.OtherStore.PutPartAsync(second, Body(21), default)).Error);
                Assert.True((await fixture.OtherStore.PutPartAsync(second, Body(20), default)).IsOk);

                await fixture.Store.AbortUploadAsync(StoreFixture.Bucket, "a", first.UploadId, default);
                await fixture.DelayAsync(CountTime);
                Assert.Equal(exceeded, (await fixture.Store.PutPartAsync(second with { Number = 2 }, Body(61), default)).Error);
                Assert.True((await fixture.Store.PutPartAsync(second with { Number = 2 }, Body(60), default)).IsOk);
            },
            seed: 1);

    [Theory]
    [InlineData("210987654321", "'limits':{'storedBytes':5}", ProtocolRange.WithLimits)]
    [InlineData("000000000000/4-keys/job", "'limits':{'requestsPerSecond':5}", ProtocolRange.WithLimits)]
    [InlineData("000000000000/4-keys/job", "'maxBucketBytes':5", ProtocolRange.WithKeyStorageLimits)]
    public void A_limit_from_another_site_waits_for_all_nodes_but_a_revocation_does_not(string name, string limit, byte version)
    {
        const string Unlimited = """{"owner":"","secret":"c2VjcmV0c2VjcmV0"}""";
        string json = limit.Replace('\'', '"');
        string limited = $$"""{"isDisabled":true,{{json}},{{Unlimited[1..]}}""";
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async fixture =>
            {
                StoreKeyring keyring = new("password", null, fixture.Environment);
                IdentityItems items = new(fixture.Store, new(fixture.Store.Documents, fixture.Environment, keyring, "root"));
                nodes!.Versions = node => node == "node2" ? (byte)(version - 1) : version;
                (ItemOutcome outcome, string? seen) = await items.PutAsync(items.Prefix + name, Unlimited, null, default);
                Assert.Equal(ItemOutcome.Done, outcome);
                (outcome, seen) = await items.PutAsync(items.Prefix + name, limited, seen, default);
                Assert.Equal(ItemOutcome.Partial, outcome);
                Assert.Equal((outcome, seen), await items.PutAsync(items.Prefix + name, limited, seen, default));
                string stored = (await items.ReadAsync(default))[items.Prefix + name].Content;
                Assert.Contains("\"isDisabled\":true", stored, StringComparison.Ordinal);
                Assert.DoesNotContain(json, stored, StringComparison.Ordinal);

                nodes.Versions = _ => version;
                Assert.Equal(ItemOutcome.Done, (await items.PutAsync(items.Prefix + name, limited, seen, default)).Outcome);
                Assert.Equal(version, nodes.Layout.LeastVersion);
                Assert.Contains(json, (await items.ReadAsync(default))[items.Prefix + name].Content, StringComparison.Ordinal);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }

    [Fact]
    public void A_key_stores_its_storage_limit_outside_the_limits_that_version_20_reads()
    {
        AccessKeyRecord key = new AccessKeyRecord().WithLimits(new LimitRecord(1, 2, 3));
        Assert.Equal(new LimitRecord(1, 2, 0), key.Rates);
        Assert.Equal(new LimitRecord(1, 2, 3), key.GetLimits());
    }

    private static TestBody Body(int sizeBytes) => new(new byte[sizeBytes]);
}
