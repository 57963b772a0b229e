using Cairn.Primitives.Codecs;
using Xunit;

namespace Cairn.UnitTests.Primitives.Codecs;

public sealed class ListingMergeTests
{
    private static readonly Comparer<string> Order = Comparer<string>.Create(Utf8Order.Compare);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Random_listings_give_one_pair_for_each_key_in_order()
    {
        Random random = new(1);
        for (int round = 0; round < 200; round++)
        {
            string[] left = ChooseKeys(random);
            string[] right = ChooseKeys(random);

            IEnumerable<(string?, string?)> expected = left.Union(right).Order(Order)
                .Select(key => (left.Contains(key) ? key : null, right.Contains(key) ? key : null));
            Assert.Equal(expected, await PairAsync(left, right));
        }
    }

    [Theory]
    [InlineData("a c b")]
    [InlineData("a b b")]
    [InlineData("\U0001F600 \uFF5E")]
    public async Task A_listing_that_is_out_of_order_is_rejected_on_either_side(string keys)
    {
        await Assert.ThrowsAsync<InvalidDataException>(() => PairAsync(keys.Split(' '), []));
        await Assert.ThrowsAsync<InvalidDataException>(() => PairAsync(["b"], keys.Split(' ')));
    }

    [Fact]
    public async Task Only_consecutive_entries_form_a_group()
    {
        IAsyncEnumerable<string> versions = "a1 a2 b1 a3".Split(' ').ToAsyncEnumerable();

        List<List<string>> groups = await ListingMerge.GroupAsync(versions, version => version[..1], Token).ToListAsync(Token);

        Assert.Equal(["a1a2", "b1", "a3"], groups.Select(group => string.Concat(group)));
    }

    private static string[] ChooseKeys(Random random) =>
    [
        .. Enumerable.Range(0, random.Next(12))
            .Select(_ => string.Concat(random.GetItems(["a", "/", "-", "\uFF5E", "\U0001F600"], random.Next(1, 3))))
            .Distinct()
            .Order(Order),
    ];

    private static async Task<List<(string?, string?)>> PairAsync(string[] left, string[] right) =>
        await ListingMerge.PairAsync(left.ToAsyncEnumerable(), key => key, right.ToAsyncEnumerable(), key => key, Token).ToListAsync(Token);
}
