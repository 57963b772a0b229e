using System.Net;
using System.Text;
using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Conditions;
using Cairn.Security.Policies.Documents;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>
/// Method: tables after AWS's pages on condition operators, keys with several values, and variables. Each row is the
/// condition of a statement that allows, and a request that it holds for or does not.
/// </summary>
public sealed class ConditionTests
{
    private static readonly Identity Alice = new(IdentityKind.User, "alice")
    {
        Groups = ["staff", "*"],
        Claims = new Dictionary<string, IReadOnlyList<string>> { ["jwt:sub"] = ["42"], ["ldap:groups"] = ["cn=a", "cn=b"] },
    };

    [Theory]
    [InlineData("'StringEquals':{'s3:prefix':'home/'}", "home/", true)]
    [InlineData("'StringEquals':{'s3:prefix':'home/'}", "Home/", false)]
    [InlineData("'StringEquals':{'s3:prefix':'home/*'}", "home/a", false)]
    [InlineData("'StringEquals':{'s3:prefix':['','home/']}", "", true)]
    [InlineData("'StringEquals':{'s3:prefix':'home/'}", null, false)]
    [InlineData("'StringNotEquals':{'s3:prefix':['home/','tmp/']}", "tmp/", false)]
    [InlineData("'StringNotEquals':{'s3:prefix':['home/','tmp/']}", "x", true)]
    [InlineData("'StringNotEquals':{'s3:prefix':'home/'}", null, true)]
    [InlineData("'StringEqualsIgnoreCase':{'s3:prefix':'Home/'}", "hOME/", true)]
    [InlineData("'StringNotEqualsIgnoreCase':{'s3:prefix':'Home/'}", "hOME/", false)]
    [InlineData("'StringLike':{'s3:prefix':'home/?/*'}", "home/a/b", true)]
    [InlineData("'StringLike':{'s3:prefix':'home/${*}'}", "home/b", false)]
    [InlineData("'StringLike':{'s3:prefix':'home/${*}${?}${$}'}", "home/*?$", true)]
    [InlineData("'StringNotLike':{'s3:prefix':'home/*'}", "home/a", false)]
    [InlineData("'BinaryEquals':{'s3:prefix':'aG9tZQ=='}", "home", true)]
    [InlineData("'BinaryEquals':{'s3:prefix':'aG9tZQ=='}", "house", false)]
    public void Text_is_compared_as_documented(string condition, string? prefix, bool holds) =>
        AssertHolds(holds, condition, ("s3:prefix", ConditionValue.Of(prefix)));

    [Theory]
    [InlineData("NumericEquals", 10, true)]
    [InlineData("NumericNotEquals", 10, false)]
    [InlineData("NumericLessThan", 10, false)]
    [InlineData("NumericLessThan", 9, true)]
    [InlineData("NumericLessThanEquals", 10, true)]
    [InlineData("NumericLessThanEquals", 11, false)]
    [InlineData("NumericGreaterThan", 10, false)]
    [InlineData("NumericGreaterThan", 11, true)]
    [InlineData("NumericGreaterThanEquals", 10, true)]
    [InlineData("NumericGreaterThanEquals", 9, false)]
    public void Numbers_are_compared_by_value(string name, int maxKeys, bool holds)
    {
        AssertHolds(holds, $"'{name}':{{'s3:max-keys':'10.0'}}", ("s3:max-keys", ConditionValue.Of(maxKeys)));
        AssertHolds(holds, $"'{name}':{{'s3:max-keys':10}}", ("s3:max-keys", ConditionValue.Of($"{maxKeys}")));
    }

    [Theory]
    [InlineData("'DateLessThan':{'aws:CurrentTime':'2030-06-15T12:00:01Z'}", true)]
    [InlineData("'DateLessThan':{'aws:CurrentTime':'2030-06-15T12:00:00Z'}", false)]
    [InlineData("'DateLessThanEquals':{'aws:CurrentTime':'2030-06-15T14:00+02:00'}", true)]
    [InlineData("'DateGreaterThan':{'aws:CurrentTime':'2030'}", true)]
    [InlineData("'DateGreaterThanEquals':{'aws:CurrentTime':'2030-07'}", false)]
    [InlineData("'DateEquals':{'aws:EpochTime':'1907755200'}", true)]
    [InlineData("'DateNotEquals':{'aws:EpochTime':'1907755200'}", false)]
    [InlineData("'NumericGreaterThan':{'aws:EpochTime':'1907755199'}", true)]
    public void Times_are_compared_in_every_notation(string condition, bool holds)
    {
        ConditionValue noon = ConditionValue.Of(new DateTimeOffset(2030, 6, 15, 12, 0, 0, TimeSpan.Zero));
        AssertHolds(holds, condition, ("aws:CurrentTime", noon), ("aws:EpochTime", noon));
    }

    [Theory]
    [InlineData("'IpAddress':{'aws:SourceIp':'203.0.113.0/24'}", "203.0.113.255", true)]
    [InlineData("'IpAddress':{'aws:SourceIp':'203.0.113.0/24'}", "::ffff:203.0.113.9", true)]
    [InlineData("'StringEquals':{'aws:SourceIp':'203.0.113.9'}", "::ffff:203.0.113.9", true)]
    [InlineData("'IpAddress':{'aws:SourceIp':'203.0.113.9/24'}", "203.0.114.9", false)]
    [InlineData("'IpAddress':{'aws:SourceIp':['203.0.113.9','2001:DB8:1234:5678::/64']}", "2001:db8:1234:5678::1", true)]
    [InlineData("'IpAddress':{'aws:SourceIp':'203.0.113.9'}", "203.0.113.8", false)]
    [InlineData("'NotIpAddress':{'aws:SourceIp':'203.0.113.0/24'}", "203.0.113.1", false)]
    [InlineData("'NotIpAddress':{'aws:SourceIp':'203.0.113.0/24'}", "2001:db8::1", true)]
    [InlineData("'IpAddress':{'aws:SourceIp':'0.0.0.0/0'}", null, false)]
    public void Addresses_are_compared_with_ranges(string condition, string? address, bool holds) => AssertHolds(
        holds, condition, ("aws:SourceIp", ConditionValue.Of(address is null ? null : IPAddress.Parse(address))));

    [Theory]
    [InlineData("'Bool':{'aws:SecureTransport':'TRUE'}", true, true)]
    [InlineData("'Bool':{'aws:SecureTransport':false}", true, false)]
    [InlineData("'Bool':{'aws:SecureTransport':'false'}", null, false)]
    [InlineData("'BoolIfExists':{'aws:SecureTransport':'false'}", null, true)]
    [InlineData("'BoolIfExists':{'aws:SecureTransport':'false'}", true, false)]
    [InlineData("'Null':{'aws:SecureTransport':'true'}", null, true)]
    [InlineData("'Null':{'aws:SecureTransport':'true'}", false, false)]
    [InlineData("'Null':{'aws:SecureTransport':'false'}", false, true)]
    [InlineData("'Null':{'aws:SecureTransport':'false'}", null, false)]
    public void Absent_values_are_told_from_false_ones(string condition, bool? isSecure, bool holds) => AssertHolds(
        holds, condition, ("aws:SecureTransport", isSecure is { } flag ? ConditionValue.Of(flag) : default));

    // The example of AWS: a part between colons is compared by itself, where text would match across them.
    [Theory]
    [InlineData("ArnLike", "arn:aws:someservice:*:111122223333:finance/*", false)]
    [InlineData("ArnLike", "arn:aws:someservice:*:*:finance/*", false)]
    [InlineData("ArnEquals", "arn:aws:someservice:*:999999999999:store/*", true)]
    [InlineData("ArnNotLike", "arn:aws:someservice:*:999999999999:store/*", false)]
    [InlineData("ArnNotEquals", "arn:aws:someservice:us-west-2:999999999999:store/*", true)]
    [InlineData("StringLike", "arn:aws:someservice:*:111122223333:finance/*", true)]
    public void Arns_are_compared_part_by_part(string name, string arn, bool holds) => AssertHolds(
        holds,
        $"'{name}':{{'aws:SourceArn':'{arn}'}}",
        ("aws:SourceArn", ConditionValue.Of(
            "arn:aws:someservice:us-east-2:999999999999:store/abc:111122223333:finance/document.txt")));

    // GHSA-v9cp of a peer: the negated forms of the two quantifiers were exchanged.
    [Theory]
    [InlineData("ForAllValues:StringEquals", "PostDateTime,Message", true)]
    [InlineData("ForAllValues:StringEquals", "PostDateTime,UserName", false)]
    [InlineData("ForAllValues:StringEquals", null, true)]
    [InlineData("ForAllValues:StringEquals", "", true)]
    [InlineData("ForAnyValue:StringEquals", "PostDateTime,UserName", true)]
    [InlineData("ForAnyValue:StringEquals", "ID,UserName", false)]
    [InlineData("ForAnyValue:StringEquals", null, false)]
    [InlineData("ForAnyValue:StringEqualsIfExists", null, true)]
    [InlineData("ForAllValues:StringNotEquals", "ID,UserName", true)]
    [InlineData("ForAllValues:StringNotEquals", "ID,Message", false)]
    [InlineData("ForAllValues:StringNotEquals", null, true)]
    [InlineData("ForAnyValue:StringNotEquals", "ID,Message", true)]
    [InlineData("ForAnyValue:StringNotEquals", "PostDateTime,Message", false)]
    [InlineData("ForAnyValue:StringNotEquals", null, false)]
    [InlineData("StringEquals", "ID,Message", true)]
    [InlineData("StringNotEquals", "ID,Message", false)]
    public void GHSA_v9cp_keys_with_several_values_are_compared_as_documented(string name, string? keys, bool holds) => AssertHolds(
        holds,
        $"'{name}':{{'s3:RequestObjectTagKeys':['PostDateTime','Message','Tags']}}",
        ("s3:RequestObjectTagKeys", ConditionValue.Of(keys?.Split(','))));

    [Theory]
    [InlineData("'StringEquals':{'s3:ExistingObjectTag/Level':'open'}", true)]
    [InlineData("'StringEquals':{'S3:existingobjecttag/Level':'open'}", true)]
    [InlineData("'StringEquals':{'s3:ExistingObjectTag/Other':'open'}", false)]
    [InlineData("'StringEquals':{'aws:username':'alice','jwt:sub':'42'}", true)]
    [InlineData("'StringEquals':{'aws:username':'alice','jwt:sub':'43'}", false)]
    [InlineData("'StringEquals':{'aws:username':'alice'},'Bool':{'aws:SecureTransport':'true'}", false)]
    [InlineData("'ForAnyValue:StringEquals':{'ldap:groups':'cn=b'}", true)]
    [InlineData("'ForAnyValue:StringEquals':{'aws:groups':'staff'}", true)]
    [InlineData("'ArnEquals':{'aws:PrincipalArn':'arn:aws:iam::000000000000:user/alice'}", true)]
    [InlineData("'StringEquals':{'aws:PrincipalType':'User','aws:userid':'alice','s3:ResourceAccount':'000000000000'}", true)]
    [InlineData("'StringLike':{'s3:prefix':'${aws:username}/*'}", true)]
    [InlineData("'StringEquals':{'s3:prefix':'${jwt:name, \\u0027alice\\u0027}/a'}", true)]
    [InlineData("'StringEqualsIgnoreCase':{'s3:prefix':'${AWS:UserName}/A'}", true)]
    public void All_conditions_and_keys_of_a_statement_must_hold(string condition, bool holds) => AssertHolds(
        holds, condition, ("s3:ExistingObjectTag/Level", ConditionValue.Of("open")), ("s3:prefix", ConditionValue.Of("alice/a")));

    // GHSA-6r96 of a peer: a header with the name of a condition key stood for the value of the server.
    [Fact]
    public void GHSA_6r96_request_cannot_say_who_asks()
    {
        string[] keys = ["aws:username", "aws:userid", "aws:PrincipalType", "aws:PrincipalArn", "aws:groups", "jwt:sub", "ldap:user"];
        foreach (string key in keys)
        {
            AssertHolds(false, $"'ForAnyValue:StringEquals':{{'{key}':'admin'}}", (key, ConditionValue.Of("admin")));
        }
    }

    [Theory]
    [InlineData("Allow", "'StringEquals':{'s3:prefix':'${jwt:email}'}", false)]
    [InlineData("Allow", "'StringNotEquals':{'s3:prefix':'${jwt:email}'}", false)]
    [InlineData("Deny", "'StringEquals':{'s3:prefix':'${jwt:email}'}", false)]
    [InlineData("Deny", "'StringNotEquals':{'s3:prefix':'${jwt:email}'}", true)]
    public void Variable_without_a_value_never_gives_access(string effect, string condition, bool applies)
    {
        AccessDecision decision = Decide(effect, condition, ("s3:prefix", ConditionValue.Of("x")));
        Assert.Equal(applies, decision.Statement is not null);
    }

    [Theory]
    [InlineData("${aws:UserAgent}", "x", false)]
    [InlineData("${aws:UserAgent}", "*", true)]
    [InlineData("*/${aws:UserAgent}", "a/x", false)]
    [InlineData("*/${aws:UserAgent}", "a/*", true)]
    public void Value_of_a_variable_is_no_pattern(string pattern, string prefix, bool holds) => AssertHolds(
        holds,
        $"'StringLike':{{'s3:prefix':'{pattern}'}}",
        ("aws:UserAgent", ConditionValue.Of("*")),
        ("s3:prefix", ConditionValue.Of(prefix)));

    [Theory]
    [InlineData("2012-10-17", "alice", true)]
    [InlineData("2012-10-17", "${aws:username}", false)]
    [InlineData("2008-10-17", "alice", false)]
    [InlineData("2008-10-17", "${aws:username}", true)]
    public void Older_version_of_the_language_has_no_variables(string version, string key, bool isAllowed)
    {
        string json = "{'Version':'" + version + "','Statement':{'Effect':'Allow','Action':'s3:GetObject',"
            + "'Resource':'arn:aws:s3:::b/${aws:username}'}}";
        PolicyDocument? policy = PolicyParser.ParseIdentityPolicy(
            "p", PolicyKind.Identity, Encoding.UTF8.GetBytes(json.Replace('\'', '"')), out _);
        AccessRequest request = new(Alice, "s3:GetObject", "b", key) { Policies = new CallerPolicies([policy!]) };
        Assert.Equal(isAllowed, AccessRules.Evaluate(request) == AccessVerdict.Allowed);
    }

    [Fact]
    public void Request_is_asked_only_by_statements_about_it()
    {
        var context = new GivenContext();
        var policy = new CallerPolicies([PolicyBuilder.Identity(
            "{'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::other','Condition':{'Bool':{'aws:SecureTransport':'true'}}}",
            "{'Effect':'Deny','Action':'s3:PutObject','Resource':'*','Condition':{'Bool':{'aws:SecureTransport':'true'}}}")]);
        AccessRules.Evaluate(new AccessRequest(Alice, "s3:GetObject", "b", "k") { Policies = policy, Context = context });
        Assert.Equal(0, context.AskedCount);
    }

    private static void AssertHolds(bool expected, string condition, params (string Key, ConditionValue Value)[] values) =>
        Assert.Equal(expected, Decide("Allow", condition, values).Verdict == AccessVerdict.Allowed);

    private static AccessDecision Decide(
        string effect, string condition, params (string Key, ConditionValue Value)[] values) =>
        AccessRules.Decide(new AccessRequest(Alice, "s3:ListBucket", "b", "")
        {
            Policies = new CallerPolicies([PolicyBuilder.Identity(
                $"{{'Effect':'{effect}','Action':'s3:ListBucket','Resource':'*','Condition':{{{condition}}}}}")]),
            Context = new GivenContext(values),
        });
}
