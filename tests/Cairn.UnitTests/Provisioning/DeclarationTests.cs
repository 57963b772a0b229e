using System.Text;
using Cairn.Provisioning;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Files;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.Provisioning;

/// <summary>Checks what can be found without a store. The functional tests check the meaning of the values.</summary>
public sealed class DeclarationTests
{
    private static readonly string Manual = Repository.Read("docs/use/provisioning.md").Split("```")[1]["yaml".Length..];

    [Theory]
    [InlineData("bucket:\n  abc:", "line 1: bucket: Unknown section")]
    [InlineData("buckets:\n  abc:\n    versoning: on", "line 3: buckets.abc.versoning: Unknown field")]
    [InlineData("buckets:\n  abc:\n    quota: 5GB", "line 3: buckets.abc.quota: Expected a whole number of bytes")]
    [InlineData("buckets:\n  abc:\n    policy:", "line 3: buckets.abc.policy: The value is missing")]
    [InlineData("buckets:\n  abc:\n    policy: '{\"Statement\":'", "line 3: buckets.abc.policy: The policy is not valid JSON")]
    [InlineData("buckets:\n  abc:\n    cors:\n    - allowedOrigins: x", "line 4: buckets.abc.cors[0]: The field allowedMethods")]
    [InlineData("buckets:\n  abc:\n    tags: {a: \"\\b\"}", "line 3: buckets.abc.tags: A value contains a control character")]
    [InlineData("buckets:\n  abc:\n    objectLock: true\n    versioning: off", "line 4: buckets.abc.versioning: Object lock")]
    [InlineData("buckets:\n  abc:\n    seed: [a, b]", "line 3: buckets.abc.seed[1]: Each seed folder")]
    [InlineData("buckets:\n  abc:\n  abc:", "line 3: buckets.abc: This name is already used on line 2")]
    [InlineData("buckets:\n  My_Bucket:", "line 2: buckets.My_Bucket: A bucket name")]
    [InlineData("buckets:\n  - name: abc", "line 1: buckets: Write each bucket")]
    [InlineData("buckets:\n  abc:\n\tquota: 1", "line 3: buckets.abc: Replace the tabs")]
    [InlineData("buckets:\n  abc:\n    seed: 'open", "line 3: buckets.abc.seed: The YAML is not valid")]
    [InlineData("buckets: [abc]\n---\nusers: [a]", "line 2: A second YAML document")]
    [InlineData("users: &a\n  b: *a", "line 2: users.b: The alias has no anchor")]
    [InlineData("users:\n  a: {expires: 01/02/2030}", "line 2: users.a.expires: Expected a date")]
    [InlineData("keys:\n  abc: {user: ''}", "line 2: keys.abc: A key needs one owner")]
    [InlineData("keys:\n  abc:\n    secret: ${NAME}", "line 3: keys.abc.secret: Variables are not expanded")]
    public void An_error_names_its_line_and_field(string yaml, string expected) =>
        Assert.StartsWith($"store.yaml, {expected}", Refuse(yaml).Message, StringComparison.Ordinal);

    [Fact]
    public void All_errors_are_reported_together() =>
        Assert.Equal(3, Refuse("users: {a: {enabled: 7}}\nbuckets: {abc: {quota: x, color: red}}").Problems.Count);

    [Theory]
    [InlineData("secret: *hunter22")]
    [InlineData("secret: !hunter22 ")]
    [InlineData("secret: {hunter22}")]
    [InlineData("secret: \"hunter22")]
    [InlineData("secret:hunter22")]
    [InlineData("password: hunter22")]
    public void An_error_does_not_show_a_secret(string field) =>
        Assert.DoesNotContain("hunter", Refuse($"keys:\n  abc: {{user: a, {field}}}").Message, StringComparison.Ordinal);

    [Fact]
    public void Nesting_and_the_expansion_of_aliases_are_limited()
    {
        string doubling = string.Concat(Enumerable.Range(1, 25).Select(n => $"x-{n}: &a{n} [*a{n - 1}, *a{n - 1}]\n"));
        Assert.Contains("Simplify", Refuse("x-0: &a0 a\n" + doubling).Message, StringComparison.Ordinal);
        Assert.Contains("Simplify", Refuse("x-0: " + new string('[', 200) + new string(']', 200)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_of_buckets_has_the_syntax_of_Bitnami()
    {
        Assert.Equal(
            ["bucket one", "bucket two", "bucket three", "bucket four"],
            Parse("buckets: [one]").WithBuckets("one, two:download;three four:none,\r", "LIST").ItemIds);
        Assert.Equal(
            "LIST: two:read: Expected one of none, private, download, upload, public.",
            Assert.Throws<ProvisioningException>(() => Parse("").WithBuckets("one,two:read", "LIST")).Message);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void The_example_of_the_manual_can_be_saved_on_Windows(string encoding)
    {
        string path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, Manual.ReplaceLineEndings("\r\n"), Encoding.GetEncoding(encoding));
            Assert.Equal(
                ["policy use-photos", "user app", "group editors", "key app-key", "bucket logs", "bucket photos", "seed photos/"],
                DeclarationFile.Load(path, _ => null).ItemIds);
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void A_damaged_file_is_read_or_refused_with_a_line()
    {
        string[] pieces =
            [.. "[]{}:,-&*!|>'\"\\#%?~\t\n\r\0 ".Select(c => $"{c}"), "<<: ", "none", "[]", "{}", "\n---\n", "\"\\UFFFFFFFF\""];
        Random random = new(1);
        for (int round = 0; round < 3000; round++)
        {
            string text = Manual;
            for (int edits = random.Next(1, 4); edits > 0; edits--)
            {
                int at = random.Next(text.Length - 12);
                text = text.Remove(at, random.Next(12)).Insert(at, pieces[random.Next(pieces.Length)]);
            }

            Exception? failure = Record.Exception(() => Parse(text));
            Assert.True(failure?.Message.StartsWith("store.yaml, line ", StringComparison.Ordinal) != false, $"{failure}\n{text}");
        }
    }

    private static ProvisioningException Refuse(string yaml) => Assert.Throws<ProvisioningException>(() => Parse(yaml));

    private static Declaration Parse(string yaml) => Declaration.Parse(yaml, "store.yaml", new(_ => null, _ => "", _ => []));
}
