using Cairn.Objects.Listing;
using Cairn.Objects.Records;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Aged;

/// <remarks>A time limit of zero ends a page at every point at which a real limit could end it.</remarks>
public sealed class DeleteMarkerListingTests
{
    private static readonly string[] Live = ["a/3", "c", "e/1", "e/3", "g/x/2", "z"];

    private static readonly string[] Deleted =
        ["0", "1", "2", "a/1", "a/2", "a/4", "b/1", "b/2", "d1", "d2", "d3", "e/2", "f/1", "g/w/1", "g/x/1", "zz/1"];

    [Theory]
    [InlineData("", "", "a/3 c e/1 e/3 g/x/2 z")]
    [InlineData("", "/", "a/ c e/ g/ z")]
    [InlineData("g/", "/", "g/x/")]
    [InlineData("b", "/", "")]
    public void Pages_that_end_early_add_up_to_the_whole_listing(string prefix, string delimiter, string expected) =>
        StoreFixture.RunSeed(
            async store =>
            {
                await FillAsync(store, Live, Deleted);
                ObjectQuery query = new() { Bucket = StoreFixture.Bucket, Prefix = prefix, Delimiter = delimiter };
                foreach (int limit in (int[])[1, 2, 3, 1000])
                {
                    Assert.Equal(expected, Show(await ListAsync(store, query with { Limit = limit })));
                    Assert.Equal(
                        expected, Show(await ListAsync(store, query with { Limit = limit, TimeLimit = TimeSpan.Zero })));
                }
            },
            seed: 1);

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public void Only_a_page_past_its_time_limit_is_empty_although_keys_follow(string delimiter) => StoreFixture.RunSeed(
        async store =>
        {
            await FillAsync(store, ["z"], ["a/1", "a/2", "a/3"]);
            ObjectQuery query = new() { Bucket = StoreFixture.Bucket, Delimiter = delimiter, Limit = 1 };

            List<ObjectPage> late = await ListAsync(store, query with { TimeLimit = TimeSpan.Zero });
            List<ObjectPage> timely = await ListAsync(store, query with { TimeLimit = TimeSpan.FromHours(1) });

            Assert.Equal(("", "z"), (Show(late[..1]), Show(late)));
            Assert.Equal("z", Show([Assert.Single(timely)]));
        },
        seed: 1);

    [Fact]
    public void Many_prefixes_with_only_markers_share_a_few_listings() => StoreFixture.RunSeed(
        async store =>
        {
            await FillAsync(store, ["z"], Enumerable.Range(0, 200).Select(index => $"{index:D3}/key"));
            int before = store.Drives.Sum(drive => drive.CallsOf("List"));

            List<ObjectPage> pages = await ListAsync(store, new() { Bucket = StoreFixture.Bucket, Delimiter = "/" });

            Assert.Equal("z", Show(pages));
            Assert.InRange(store.Drives.Sum(drive => drive.CallsOf("List")) - before, 1, 20);
        },
        seed: 1);

    private static async Task FillAsync(StoreFixture store, string[] live, IEnumerable<string> deleted)
    {
        await store.SetVersioningAsync(BucketVersioning.Enabled);
        foreach (string key in live)
        {
            await store.PutAsync(key);
        }

        foreach (string key in deleted)
        {
            await store.DeleteAsync(key);
        }

        await store.SettleAsync();
    }

    private static async Task<List<ObjectPage>> ListAsync(StoreFixture store, ObjectQuery query)
    {
        List<ObjectPage> pages = [];
        while (true)
        {
            ObjectPage page = (await store.Store.ListAsync(query, default)).Demand();
            pages.Add(page);
            Assert.InRange(pages.Count, 1, 100);
            if (page.Next is null)
            {
                return pages;
            }

            query = query with { After = page.Next, IsInsidePrefix = page.EndsInsidePrefix };
        }
    }

    private static string Show(List<ObjectPage> pages) => string.Join(' ', pages.SelectMany(
        page => page.Objects.Select(entry => entry.Key).Concat(page.CommonPrefixes).Order(StringComparer.Ordinal)));
}
