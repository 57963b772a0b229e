using Cairn.Operator.Buckets;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class BucketClaimTests
{
    private static readonly BucketClaim Claim = new("photos", new(ResourceKind.Bucket, "shop", "pics"), "1", Adopts: true, HasOwned: false);

    [Theory]
    [InlineData("shop", "{namespace}-*", "shop-photos", null)]
    [InlineData("*", "{namespace}-*", "blog-photos", "Forbidden")]
    [InlineData("sho", "*", "photos", "Forbidden")]
    [InlineData("sh*", "photo", "photos", "Forbidden")]
    [InlineData("*", "*", "cairn-tables", "Forbidden")]
    [InlineData("*", "cairn-demo", "cairn-demo", null)]
    public void Creation_needs_a_rule_for_the_namespace_and_the_name(string spaces, string names, string bucket, string? reason) =>
        Assert.Equal(reason, Decide(Claim with { Bucket = bucket }, null, new() { Namespaces = [spaces], Create = [names] }));

    [Theory]
    [InlineData(null, false, "*", true, null)]
    [InlineData(null, false, "*", false, "BucketExists")]
    [InlineData(null, false, "other", true, "Forbidden")]
    [InlineData("blog/pics", true, "photos", true, "BucketTaken")]
    [InlineData("shop/other", true, "photos", true, "BucketTaken")]
    [InlineData("blog/pics", false, "*", true, "Forbidden")]
    [InlineData("blog/pics", false, "photos", true, null)]
    [InlineData("shop/other", false, "*", true, null)]
    [InlineData("shop/pics", false, "other", false, null)]
    [InlineData("shop/pics", true, "*", false, "BucketExists")]
    [InlineData("shop/pics", true, "*", true, null)]
    public void Adoption_depends_on_the_recorded_owner(string? owner, bool isHeld, string adoptable, bool adopts, string? reason)
    {
        Dictionary<string, string> tags = owner is null ? [] : new() { [BucketTags.Owner] = owner };
        if (isHeld)
        {
            tags[BucketTags.Uid] = "2";
        }

        AccessRule rule = new() { Namespaces = ["*"], Create = ["*"], Adopt = [adoptable] };
        Assert.Equal(reason, Decide(Claim with { Adopts = adopts }, tags, rule));
    }

    [Fact]
    public void A_resource_that_lost_its_bucket_to_a_copy_of_itself_does_not_take_it_back() => Assert.Equal(
        "BucketTaken", Decide(Claim with { HasOwned = true, Uid = "2" }, Claim.Tags, new() { Namespaces = ["*"], Adopt = ["*"] }));

    private static string? Decide(BucketClaim claim, Dictionary<string, string>? tags, AccessRule rule) =>
        ((ResourceException?)Record.Exception(() => claim.Check(tags, new NamespaceAccess([rule], "shop"))))?.Reason;
}
