using System.Text;
using Cairn.S3.Routing;
using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Documents;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>
/// Method: documents from AWS's guides that must be accepted; one mistake at a time in a document that is right otherwise;
/// documents with random changes. Not checked: the exact words of a refusal, only what it must name.
/// </summary>
public sealed class PolicyParserTests
{
    private const string Read = "'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::b/*'";

    [Fact]
    public void Statement_keeps_what_names_it()
    {
        PolicyDocument policy = PolicyBuilder.Bucket("b", $"{{'Sid':'Open',{Read},'Principal':'*'}}");
        Assert.Equal((1, "Open", PolicyEffect.Allow), (policy.Statements[0].Number, policy.Statements[0].Sid, policy.Statements[0].Effect));
    }

    [Theory]
    [InlineData("{'Version':'2012-10-17','Id':'x','Statement':{'Effect':'Allow','Action':'*','Resource':'*'}}")]
    [InlineData("{'Statement':[{'Effect':'Deny','NotAction':['S3:get*','s3:ListBucket'],'NotResource':'arn:aws:s3:::b'}]}")]
    [InlineData("{'Version':'2008-10-17','Statement':[{'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::${x'}]}")]
    [InlineData("{'Statement':[{'Effect':'Allow','Action':['admin:*','kms:*']}]}")]
    [InlineData("{'Statement':[{'Effect':'Allow','Action':'s3:ListBucket','Resource':'arn:aws-cn:s3:::b','Condition':{"
        + "'NumericLessThanEquals':{'s3:max-keys':10},'Bool':{'aws:SecureTransport':true},"
        + "'ForAllValues:StringLikeIfExists':{'aws:TagKeys':['a','b*']},'Null':{'AWS:tokenissuetime':'true'},"
        + "'DateLessThan':{'aws:CurrentTime':'2030-01-01','aws:EpochTime':'1900000000'},"
        + "'BinaryEquals':{'s3:x-amz-acl':'QmluYXJ5'},'IpAddress':{'aws:SourceIp':['203.0.113.7/24','2001:DB8::/64']},"
        + "'ArnLike':{'aws:PrincipalArn':'arn:aws:iam::*:user/a*'}}}]}")]
    public void Policy_that_AWS_or_MinIO_accept_is_accepted(string json) =>
        Assert.True(Parse(json) is null, Parse(json));

    [Theory]
    [InlineData("[]", "JSON object")]
    [InlineData("{'Statement':[}", "line 1")]
    [InlineData("{'Version':'2030-01-01','Statement':[{" + Read + "}]}", "2012-10-17")]
    [InlineData("{'version':'2012-10-17','Statement':[{" + Read + "}]}", "did you mean Version?")]
    [InlineData("{'Version':'2012-10-17','Version':'2012-10-17','Statement':[{" + Read + "}]}", "Version twice")]
    [InlineData("{'Version':'2012-10-17'}", "no Statement")]
    [InlineData("{'Statement':[]}", "Statement is empty")]
    [InlineData("{'Statement':['x']}", "Statement 1 is not a JSON object")]
    [InlineData("{'Statement':[[[[[[[[[[]]]]]]]]]]}", "not valid JSON")]
    [InlineData("{'Statement':[{'Sid':'\\uD800'," + Read + "}]}", "surrogate")]
    public void Document_with_a_mistake_is_refused_with_the_way_out(string json, string named) =>
        Assert.Contains(named, Parse(json), StringComparison.Ordinal);

    [Theory]
    [InlineData("'effect':'Deny'," + Read, "did you mean Effect?")]
    [InlineData("'Effect':'Deny'," + Read, "Effect twice")]
    [InlineData("'Effect':'allow','Action':'s3:*','Resource':'*'", "write Allow or Deny")]
    [InlineData("'Action':'s3:*','Resource':'*'", "Effect is missing")]
    [InlineData("'Effect':'Allow','Resource':'*'", "Action is missing")]
    [InlineData("'Effect':'Allow','Action':'s3:*'", "Resource is missing")]
    [InlineData("'Effect':'Allow','Action':[],'Resource':'*'", "Action is an empty list")]
    [InlineData("'Effect':'Allow','Action':7,'Resource':'*'", "Action is neither a string")]
    [InlineData("'Effect':'Allow','Action':'s3:GetObjekt','Resource':'*'", "did you mean s3:GetObject?")]
    [InlineData("'Effect':'Allow','Action':'s3:Fetch*','Resource':'*'", "s3:Fetch*, which matches no action")]
    [InlineData("'Effect':'Allow','Action':'GetObject','Resource':'*'", "write it as s3:GetObject")]
    [InlineData("'NotAction':'s3:*'," + Read, "are mutually exclusive")]
    [InlineData("'Principal':'*'," + Read, "only in a bucket policy")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'b/*'", "arn:aws:s3:::bucket/key")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:eu-west-1::b'", "names no bucket")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::b/${aws:username'", "does not close it")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::b/${aws:usrname}'", "did you mean aws:username?")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::b/${aws:groups}'", "multivalued key")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::b/${aws:username, x}'", "single quotes")]
    public void Statement_with_a_mistake_is_refused_with_the_way_out(string statement, string named)
    {
        string? problem = Parse($"{{'Version':'2012-10-17','Statement':[{{{statement}}}]}}");
        Assert.Contains(named, problem, StringComparison.Ordinal);
        Assert.StartsWith("Statement 1", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'StringEqual':{'s3:prefix':'x'}", "did you mean StringEquals?")]
    [InlineData("'ForAll:StringEquals':{'s3:prefix':'x'}", "ForAll:StringEquals, which does not exist")]
    [InlineData("'NullIfExists':{'s3:prefix':'true'}", "NullIfExists, which does not exist")]
    [InlineData("'StringEquals':{'s3:prefx':'x'}", "did you mean s3:prefix?")]
    [InlineData("'StringEquals':{'s3:ExistingObjectTag':'x'}", "s3:ExistingObjectTag/name")]
    [InlineData("'StringEquals':{'s3:prefix':'x','S3:Prefix':'y'}", "twice")]
    [InlineData("'StringEquals':{'s3:prefix':[]}", "empty list")]
    [InlineData("'StringEquals':{'s3:prefix':{}}", "neither a string")]
    [InlineData("'NumericEquals':{'s3:max-keys':'ten'}", "not a number")]
    [InlineData("'DateEquals':{'aws:CurrentTime':'tomorrow'}", "not a time")]
    [InlineData("'Bool':{'aws:SecureTransport':'yes'}", "neither true nor false")]
    [InlineData("'Null':{'aws:SecureTransport':'yes'}", "neither true nor false")]
    [InlineData("'BinaryEquals':{'s3:x-amz-acl':'?'}", "not base64")]
    [InlineData("'IpAddress':{'aws:SourceIp':'10'}", "not an IP address")]
    [InlineData("'IpAddress':{'aws:SourceIp':'010.0.0.1'}", "not an IP address")]
    [InlineData("'IpAddress':{'aws:SourceIp':'10.0.0.0/33'}", "not an IP address")]
    [InlineData("'ArnLike':{'aws:PrincipalArn':'alice'}", "not an ARN")]
    [InlineData("'IpAddress':{'s3:max-keys':'10.0.0.1'}", "cannot compare")]
    public void Condition_with_a_mistake_is_refused_with_the_way_out(string condition, string named) => Assert.Contains(
        named, Parse($"{{'Version':'2012-10-17','Statement':[{{{Read},'Condition':{{{condition}}}}}]}}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("'Principal':'*'", "arn:aws:s3:::b/*", null)]
    [InlineData("'Principal':{'AWS':['*','123456789012','arn:aws:iam::123456789012:user/path/alice']}", "arn:aws:s3:::b", null)]
    [InlineData("'Principal':{'CanonicalUser':'79a5'}", "arn:aws:s3:::*", null)]
    [InlineData("'Principal':{'Service':'logging.s3.amazonaws.com'}", "arn:aws:s3:::b*", null)]
    [InlineData("'Principal':'*'", "arn:aws:s3:::b/x:::y", null)]
    [InlineData("'Principal':'*'", "arn:aws:s3:::bb/*", "outside the bucket")]
    [InlineData("'Principal':'*'", "arn:aws:s3:::x/:::b", "outside the bucket")]
    [InlineData("'Principal':'*'", "arn:aws:s3:::/b", "outside the bucket")]
    [InlineData("'Principal':'alice'", "arn:aws:s3:::b", "Principal is not a JSON object")]
    [InlineData("'Principal':{}", "arn:aws:s3:::b", "specifies no principal")]
    [InlineData("'Principal':{'Aws':'*'}", "arn:aws:s3:::b", "did you mean AWS?")]
    [InlineData("'Principal':{'AWS':'alice'}", "arn:aws:s3:::b", "alice, which is not a valid principal")]
    [InlineData("'Principal':{'AWS':'arn:aws:iam::123456789012:user/*'}", "arn:aws:s3:::b", "without wildcards")]
    [InlineData("'NotPrincipal':{'AWS':'123456789012'}", "arn:aws:s3:::b", "list the allowed principals in Principal")]
    [InlineData("'Sid':''", "arn:aws:s3:::b", "Principal is missing")]
    public void Bucket_policy_names_principals_and_stays_inside_the_bucket(string principal, string resource, string? named)
    {
        byte[] json = PolicyBuilder.Document($"{{{principal},'Effect':'Allow','Action':'s3:*','Resource':'{resource}'}}");
        PolicyDocument? policy = PolicyParser.ParseBucketPolicy("b", json, out string? problem);
        Assert.Equal(named is null, policy is not null);
        Assert.Contains(named ?? "", problem ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'Action':'admin:*'", "does not apply to buckets")]
    [InlineData("'Action':['s3:*','*']", null)]
    public void Bucket_policy_is_about_buckets(string action, string? named)
    {
        PolicyDocument? policy = PolicyParser.ParseBucketPolicy(
            "b", PolicyBuilder.Document($"{{'Effect':'Allow','Principal':'*',{action},'Resource':'*'}}"), out string? problem);
        Assert.Contains(named ?? "", problem ?? "", StringComparison.Ordinal);
        Assert.DoesNotContain(policy?.Statements[0].Actions ?? [], action => !PolicyActions.HasResource(action));
    }

    [Fact]
    public void Size_is_limited_as_in_AWS()
    {
        string json = $"{{'Statement':[{{{Read}}}]}}";
        Assert.Null(Parse(json.PadRight(PolicyParser.MaxSizeBytes)));
        Assert.Contains("20,481 bytes", Parse(json.PadRight(PolicyParser.MaxSizeBytes + 1)), StringComparison.Ordinal);
    }

    [Fact]
    public void Text_that_is_not_UTF8_is_refused()
    {
        byte[] json = PolicyBuilder.Document($"{{'Sid':'x',{Read}}}");
        json[json.AsSpan().IndexOf("x"u8)] = 0xFF;
        Assert.Null(PolicyParser.ParseIdentityPolicy("p", PolicyKind.Identity, json, out string? problem));
        Assert.Contains("UTF-8", problem, StringComparison.Ordinal);
    }

    // An operation whose action policies cannot name would be denied to every user for ever.
    [Fact]
    public void Policies_can_name_the_action_of_every_operation()
    {
        string[] unknown = [.. OperationTable.Rows
            .SelectMany(row => new[] { row.Action, row.VersionAction })
            .Where(action => action is not null && !PolicyActions.TryFind(action, out _))
            .Select(action => action!)];
        Assert.Empty(unknown);
    }

    /// <summary>Seeded: each round changes, removes or repeats bytes of a document that is right.</summary>
    [Fact]
    public void Damaged_documents_are_refused_or_read_but_never_fail()
    {
        byte[] seed = PolicyBuilder.Document(
            $"{{'Sid':'x',{Read},'Principal':{{'AWS':['arn:aws:iam::123456789012:user/a','*']}},"
            + "'Condition':{'ForAnyValue:StringLike':{'aws:TagKeys':['${aws:username}*']},'IpAddress':{'aws:SourceIp':'10.0.0.0/8'},"
            + "'DateLessThan':{'aws:CurrentTime':'2030-01-01T00:00:00Z'},'ArnLike':{'aws:PrincipalArn':'arn:aws:iam::*:user/a'}}}");
        byte[] alphabet = [.. "\"\\{}[]:,*?$/ue0D8'\0"u8, 0xC3, 0xFF];
        var random = new Random(20303);
        int acceptedCount = 0;
        for (int round = 0; round < 2_000; round++)
        {
            List<byte> json = [.. seed];
            for (int change = random.Next(1, 4); change > 0; change--)
            {
                int at = random.Next(json.Count);
                int length = Math.Min(random.Next(1, 12), json.Count - at);
                switch (random.Next(3))
                {
                    case 0:
                        json[at] = alphabet[random.Next(alphabet.Length)];
                        break;
                    case 1:
                        json.RemoveRange(at, length);
                        break;
                    default:
                        json.InsertRange(random.Next(json.Count), json.GetRange(at, length));
                        break;
                }
            }

            PolicyDocument? policy = PolicyParser.ParseBucketPolicy("b", json.ToArray(), out string? problem);
            Assert.NotEqual(policy is null, problem is null);
            acceptedCount += policy is null ? 0 : 1;
        }

        Assert.InRange(acceptedCount, 10, 1_500);
    }

    private static string? Parse(string json)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(json.Replace('\'', '"'));
        PolicyDocument? policy = PolicyParser.ParseIdentityPolicy("p", PolicyKind.Identity, bytes, out string? problem);
        Assert.NotEqual(policy is null, problem is null);
        return problem;
    }
}
