using Cairn.Security;
using Cairn.Security.Policies;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>Method: what each policy of MinIO allows there, and what it does not.</summary>
public sealed class BuiltInPolicyTests
{
    [Theory]
    [InlineData("readonly", "s3:GetObject s3:GetBucketLocation", "s3:PutObject s3:ListBucket s3:DeleteObject admin:ServerInfo")]
    [InlineData("writeonly", "s3:PutObject", "s3:GetObject s3:ListBucket s3:DeleteObject admin:ServerInfo")]
    [InlineData("readwrite", "s3:PutObject s3:GetObject s3:DeleteBucket s3:ListAllMyBuckets", "admin:ServerInfo admin:CreateUser")]
    [InlineData("diagnostics", "admin:ServerInfo admin:Prometheus admin:ServerTrace", "s3:GetObject admin:CreateUser admin:Heal")]
    [InlineData("consoleAdmin", "s3:PutObject admin:CreateUser admin:Heal kms:CreateKey", "sts:AssumeRole")]
    public void Policy_allows_what_it_does_in_MinIO(string name, string allowed, string denied)
    {
        var policies = new CallerPolicies([BuiltInPolicies.Find(name)!]);
        string[] expected = allowed.Split(' ');
        Assert.Equal(expected, expected.Concat(denied.Split(' ')).Where(action => AccessRules.Evaluate(
            new AccessRequest(new Identity(IdentityKind.User, "u"), action, "b", "k") { Policies = policies }) == AccessVerdict.Allowed));
    }

    [Fact]
    public void Names_are_those_of_MinIO()
    {
        Assert.Equal(
            ["consoleAdmin", "diagnostics", "readonly", "readwrite", "writeonly"],
            BuiltInPolicies.All.Select(policy => policy.Name).Order(StringComparer.Ordinal));
        Assert.Null(BuiltInPolicies.Find("READONLY"));
    }
}
