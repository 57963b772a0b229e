using System.Text;
using Cairn.Cli.Mc;
using Cairn.Client.Settings;
using Cairn.Provisioning.Schema;
using Xunit;

namespace Cairn.UnitTests.Cli.Mc;

public sealed class AnonymousPolicyTests
{
    [Fact]
    public void A_policy_depends_only_on_the_last_level_of_each_prefix()
    {
        Random random = new(1);
        string[] prefixes = ["", "a", "a/", "a/b", "c*"];
        Dictionary<string, string> levels = [];
        string? policy = null;
        for (int step = 0; step < 200; step++)
        {
            string prefix = random.GetItems(prefixes, 1)[0];
            levels[prefix] = random.GetItems(AnonymousAccess.Levels, 1)[0];
            policy = Set(policy, prefix, levels[prefix]);

            string? fresh = levels.Aggregate((string?)null, (text, level) => Set(text, level.Key, level.Value));
            Assert.Equal(ListStatements(fresh), ListStatements(policy));
        }

        Assert.Null(prefixes.Aggregate(policy, (text, prefix) => Set(text, prefix, "none")));
    }

    [Theory]
    [InlineData("'Effect':'Deny','Principal':'*'")]
    [InlineData("'Effect':'Allow','Principal':{'AWS':['alice']}")]
    [InlineData("'Effect':'Allow','Principal':'*','Condition':{'Bool':{'aws:SecureTransport':'true'}}")]
    [InlineData("'Effect':'Allow','Principal':'*','Condition':{'StringEquals':{'s3:prefix':'a','aws:Referer':'b'}}")]
    public void Other_statements_stay_as_they_are(string elements)
    {
        string policy = $$"""{'Statement':[{{{elements}},'Action':'s3:GetObject','Resource':'arn:aws:s3:::b/*'}]}"""
            .Replace('\'', '"');

        Assert.Equal(policy, Set(Set(policy, "", "public"), "", "none"));
        Assert.Equal("custom", new AnonymousPolicy("b", policy).GetLevel(""));
    }

    [Fact]
    public void No_version_stays_public_after_a_translated_policy_is_made_private()
    {
        byte[] original = Encoding.UTF8.GetBytes(Set(null, "a/", "public")!);
        byte[] translated = MinioPolicy.Rewrite(original, isOfBucket: true).Policy;

        Assert.Null(Set(Encoding.UTF8.GetString(translated), "a/", "none"));
    }

    private static string? Set(string? policy, string prefix, string level) =>
        new AnonymousPolicy("b", policy).SetLevel(prefix, level);

    private static string[] ListStatements(string? policy) =>
        [.. PolicyStatements.Read(policy).Select(statement => statement.ToJsonString()).Order()];
}
