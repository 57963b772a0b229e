using Cairn.Security;
using Cairn.Security.Policies;
using Xunit;

namespace Cairn.UnitTests.Security;

/// <summary>Method: every kind of identity against named, unnamed and absent actions.</summary>
public sealed class AccessRulesTests
{
    private static readonly Identity Root = new(IdentityKind.Root, "key");

    [Fact]
    public void Root_may_do_what_has_a_name() => Assert.Equal(
        AccessVerdict.Allowed, AccessRules.Evaluate(new AccessRequest(Root, "s3:GetObject", "b", "k")));

    [Fact]
    public void Anonymous_may_do_nothing() => Assert.Equal(
        AccessVerdict.Denied, AccessRules.Evaluate(new AccessRequest(Identity.Anonymous, "s3:GetObject", "b", "k")));

    // Fail closed: an operation that nobody gave an action is nobody's.
    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public void Action_without_a_name_is_refused_to_everybody(string? action) => Assert.Equal(
        AccessVerdict.Denied, AccessRules.Evaluate(new AccessRequest(Root, action!, "b", "k")));

    [Fact]
    public void Kind_of_identity_that_nobody_knows_has_no_rights() => Assert.Equal(
        AccessVerdict.Denied,
        AccessRules.Evaluate(new AccessRequest(new Identity((IdentityKind)99, "x"), "s3:GetObject", "b", "k")));

    /// <summary>Each small GET asks this once.</summary>
    [Fact]
    public void Root_costs_no_memory()
    {
        var request = new AccessRequest(Root, "s3:GetObject", "b", "k");
        AccessRequest inBucket = request with { BucketAccess = new BucketAccess(Account.Store) };
        AccessRules.Evaluate(inBucket);
        long before = GC.GetAllocatedBytesForCurrentThread();
        AccessVerdict verdict = AccessRules.Evaluate(request);
        AccessVerdict verdictInBucket = AccessRules.Evaluate(inBucket);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal((AccessVerdict.Allowed, AccessVerdict.Allowed), (verdict, verdictInBucket));
    }

    [Fact]
    public void Nothing_is_allowed_by_default()
    {
        Assert.Equal(AccessVerdict.Denied, default);
        Assert.Equal(IdentityKind.Anonymous, default);
    }
}
