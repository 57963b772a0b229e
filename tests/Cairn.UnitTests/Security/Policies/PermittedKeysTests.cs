using Cairn.Primitives.Inventory;
using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Conditions;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>Compares the sets of keys with the decisions about single keys, under random policies.</summary>
public sealed class PermittedKeysTests
{
    private static readonly Identity Caller = new(IdentityKind.User, "x");
    private static readonly string[] Pieces = ["x", "x", "y", "/", "${aws:username}", "${aws:Referer}", "*", "?"];
    private static readonly string[] Keys = [.. Spell(4).Where(key => key.Length > 0).Distinct()];

    [Fact]
    public void A_set_of_objects_is_exact_or_refused()
    {
        int partial = 0;
        for (int seed = 0; seed < 400; seed++)
        {
            Random random = new(seed);
            string Resource() => $"'arn:aws:s3:::{Pick(random, "b/", "b/", "b/", "b/", "b/", "b", "c/", "*/")}{Pattern(random)}'";
            AccessRequest request = Ask(random, "s3:GetObject", () =>
                $"'{Pick(random, "Resource", "Resource", "NotResource")}':[{Resource()},{Resource()}]");
            string prefix = Pick(random, "", "", "x", "x/");
            KeySet? keys = Describe(request, prefix).FindObjects();
            partial += Compare(keys, prefix, key => IsAllowed(request with { Key = key }), seed);
        }

        Assert.InRange(partial, 30, 400);
    }

    [Fact]
    public void A_set_of_listed_keys_is_exact_or_refused()
    {
        int partial = 0;
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            AccessRequest request = Ask(random, "s3:ListBucket", () => "'Resource':'arn:aws:s3:::b','Condition':{"
                + $"'{Pick(random, "StringLike", "StringLike", "StringEquals", "StringNotLike")}':{{'s3:prefix':'{Pattern(random)}'}}}}");
            bool MayList(string? start) => IsAllowed(request with { Context = new GivenContext(("s3:prefix", ConditionValue.Of(start))) });
            string prefix = Pick(random, "", "", "x", "x/y");
            bool IsListed(string key) => MayList(null) || Enumerable.Range(0, key.Length + 1).Any(length => MayList(key[..length]));
            partial += Compare(Describe(request, prefix).FindListed(), prefix, IsListed, seed);
        }

        Assert.InRange(partial, 30, 300);
    }

    /// <returns>1 if the set has some keys and lacks others.</returns>
    private static int Compare(KeySet? keys, string prefix, Func<string, bool> isAllowed, int seed)
    {
        foreach (string key in Keys.Where(key => keys is not null && key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            KeyRule? first = keys!.Rules.FirstOrDefault(
                rule => rule.IsPrefix ? key.StartsWith(rule.Text, StringComparison.Ordinal) : key == rule.Text);
            Assert.True(isAllowed(key) == (first?.IsAllowed ?? keys.HasOthers), $"Seed {seed}, prefix '{prefix}', key '{key}'");
        }

        return keys is { IsAll: false, IsEmpty: false } ? 1 : 0;
    }

    private static AccessRequest Ask(Random random, string action, Func<string> rest)
    {
        string Statement(string effect) => $"{{'Effect':'{effect}','Action':'{action}',{rest()}}}";
        return new AccessRequest(Caller, action, "b", "")
        {
            Policies = new(
                [PolicyBuilder.Identity(Statement("Allow"), Statement(Pick(random, "Allow", "Deny")))],
                random.Next(4) == 0 ? PolicyBuilder.Session(Statement("Allow")) : null),
        };
    }

    private static PermittedKeys Describe(AccessRequest request, string prefix) =>
        new(request, prefix, (asked, wrap) => IsAllowed(asked with { Context = wrap(new GivenContext()) }));

    private static bool IsAllowed(AccessRequest request) => AccessRules.Evaluate(request) == AccessVerdict.Allowed;

    private static string Pattern(Random random) => string.Concat(random.GetItems(Pieces, random.Next(1, 3))) + Pick(random, "", "*", "*");

    private static string Pick(Random random, params string[] texts) => texts[random.Next(texts.Length)];

    private static IEnumerable<string> Spell(int length) =>
        length == 0 ? [""] : Spell(length - 1).SelectMany(start => new[] { start, start + "x", start + "y", start + "/" }).Distinct();
}
