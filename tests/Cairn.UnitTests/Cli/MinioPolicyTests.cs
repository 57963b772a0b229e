using System.Text;
using System.Text.Json.Nodes;
using Cairn.Client.Settings;
using Xunit;

namespace Cairn.UnitTests.Cli;

/// <summary>In the statements, ' stands for " and ~ for the beginning of an ARN.</summary>
public sealed class MinioPolicyTests
{
    [Theory]
    [InlineData(
        "'Effect':'Deny','Action':'s3:DeleteObject','Resource':'~b/*'",
        "'Effect':'Deny','Action':['s3:DeleteObject','s3:DeleteObjectVersion'],'Resource':'~b/*'")]
    [InlineData(
        "'Effect':'Allow','NotAction':'s3:DeleteObject','Resource':'*'",
        "'Effect':'Allow','NotAction':['s3:DeleteObject','s3:DeleteObjectVersion'],'Resource':['*']")]
    [InlineData(
        "'Effect':'Deny','Action':['s3:PutObject','s3:GetObjectVersionTagging'],'Resource':'~b/*'",
        "'Effect':'Deny','Action':['s3:PutObject'],'Resource':'~b/*'")]
    [InlineData("'Effect':'Deny','Action':'s3:ListBucketVersions','Resource':'~b'", null)]
    [InlineData("'Effect':'Allow','Action':'s3:DeleteObjectVersion','Resource':'*'", "'Effect':'Deny','Action':'s3:*','Resource':'~-'")]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'~b/*'", "'Effect':'Allow','Action':['s3:*'],'Resource':['~b/*','~b']")]
    [InlineData(
        "'Effect':'Allow','Action':['s3:ListBucket','s3:DeleteObjectVersion'],'Resource':'~a*z/*'",
        "'Effect':'Allow','Action':['s3:ListBucket','s3:ListBucketVersions'],'Resource':['~a*z/*']")]
    [InlineData(
        "'Effect':'Allow','Principal':'*','Action':'s3:DeleteObjectTagging','Resource':'*'",
        "'Effect':'Allow','Action':['s3:DeleteObjectTagging','s3:DeleteObjectVersionTagging'],'Resource':'*'")]
    public void Statement_keeps_the_meaning_that_it_had_and_the_change_is_told(string statement, string? expected)
    {
        (byte[] policy, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(Encode(statement));
        expected ??= statement;
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Encode(expected)), JsonNode.Parse(policy)), Encoding.UTF8.GetString(policy));
        Assert.NotEmpty(notes);
    }

    [Theory]
    [InlineData(
        "'Effect':'Deny','Action':'s3:ListBucket','Resource':'~b/*'",
        "'Effect':'Deny','Action':['s3:ListBucket','s3:ListBucketVersions'],'Resource':['~b/*','~b']")]
    [InlineData(
        "'Effect':'Allow','NotAction':'s3:DeleteObject','NotResource':'~b/*'",
        "'Effect':'Allow','NotAction':['s3:DeleteObject','s3:DeleteObjectVersion'],'NotResource':['~b/*','~b']")]
    [InlineData("'Effect':'Allow','Principal':'*','Action':['s3:GetObject','s3:ListBucket'],'Resource':'~b/*'", null)]
    [InlineData("'Effect':'Deny','NotAction':'s3:GetObject','NotResource':'~b/*'", null)]
    [InlineData("'Effect':'Deny','Action':'s3:GetObjectVersionTagging','Resource':'~b/*'", null)]
    public void Translating_the_restrictions_adds_no_permission(string statement, string? expected)
    {
        byte[] policy = MinioPolicy.RewriteRestrictions(Encode(statement));
        Assert.Equal(Encoding.UTF8.GetString(Encode(expected ?? statement)), Encoding.UTF8.GetString(policy));
    }

    [Fact]
    public void A_translated_policy_is_not_changed_again()
    {
        Random random = new(1);
        string[] actions =
        [
            "s3:*", "s3:Get*", "s3:*Version", "s3:GetObject", "s3:getobjectversion", "s3:ListBucket",
            "s3:ListBucketVersions", "s3:DeleteObject", "s3:DeleteObjectVersion", "s3:PutObjectVersionTagging",
        ];
        string[] resources = ["*", "~b", "~b/*", "~b*/*", "~*/*", "~a*z/*", "~b/${aws:username}/*"];
        for (int round = 0; round < 2000; round++)
        {
            byte[] once = MinioPolicy.Rewrite(Encode($"{Draw()}}},{{{Draw()}")).Policy;
            Assert.Equal(Encoding.UTF8.GetString(once), Encoding.UTF8.GetString(MinioPolicy.Rewrite(once).Policy));
        }

        string Draw() =>
            $"'Effect':'{Pick("Allow", "Deny")}','{Pick("Action", "NotAction")}':['{Pick(actions)}','{Pick(actions)}'],"
            + $"'{Pick("Resource", "NotResource")}':['{Pick(resources)}','{Pick(resources)}']";

        string Pick(params string[] items) => items[random.Next(items.Length)];
    }

    [Fact]
    public void Variables_work_in_a_policy_without_a_version()
    {
        byte[] given = Encode("'Effect':'Deny','Action':'s3:*','Resource':'~${aws:username}'");
        byte[] policy = MinioPolicy.Rewrite(given).Policy;
        Assert.Equal("2012-10-17", (string?)JsonNode.Parse(policy)!["Version"]);
    }

    [Theory]
    [InlineData("'Effect':'Deny','Action':'s3:*','Resource':'~*-private/*'", true)]
    [InlineData("'Effect':'Allow','Action':'s3:*','NotResource':'~*-private/*'", true)]
    [InlineData("'Effect':'Allow','Action':'s3:Delete*Version','Resource':'*'", true)]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'~*-private/*'", false)]
    public void A_difference_is_a_gain_only_if_it_allows_more(string statement, bool isGain)
    {
        PolicyTranslation translation = MinioPolicy.Rewrite(Encode(statement));
        Assert.Single(translation.Differences);
        Assert.Equal(isGain, translation.Gains.Count > 0);
    }

    [Fact]
    public void Right_that_cannot_be_kept_without_giving_more_is_named()
    {
        byte[] given = Encode("'Effect':'Allow','Action':'s3:PutObject','Resource':'~b/*'");
        (byte[] policy, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(given);
        Assert.Equal(given, policy);
        Assert.Contains("s3:PutObjectTagging", Assert.Single(notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'Effect':'Allow','Action':'s3:*','Resource':'~*'")]
    [InlineData("'Effect':7,'Action':{}")]
    [InlineData("'Action':'s3:GetObject','Action':[")]
    public void What_means_the_same_or_is_malformed_is_passed_on_as_it_is(string statement)
    {
        (byte[] policy, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(Encode(statement));
        Assert.Equal(Encode(statement), policy);
        Assert.Empty(notes);
    }

    private static byte[] Encode(string statement) => Encoding.UTF8.GetBytes(
        $"{{'Statement':[{{{statement}}}]}}".Replace('\'', '"').Replace("~", "arn:aws:s3:::", StringComparison.Ordinal));
}
