using System.CommandLine;
using Cairn.Cli;
using Cairn.Cli.Commands;
using Cairn.Cli.Commands.Objects;
using Cairn.Cli.Input;
using Cairn.Cli.Transfers.Local;
using Cairn.Provisioning.Files;
using Xunit;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>
/// How the object commands read the options of the AWS CLI, and which types they guess. No request is sent.
/// </summary>
public sealed class AwsOptionTests
{
    [Theory]
    [InlineData("a=1, B = two words", "a=1|b=two words")]
    [InlineData("""a="1,b=2",c='it\'s',d=x\,y,e=""", "a=1,b=2|c=it's|d=x,y|e=")]
    [InlineData("url=https://h/?a=b&c=d", "url=https://h/?a=b&c=d")]
    [InlineData(""" {"A": "1,b=2"}""", "a=1,b=2")]
    [InlineData("tags=a,b", "tags=a,b")]
    [InlineData("""json={"a":1,"b":2}""", """json={"a":1,"b":2}""")]
    public void Metadata_is_shorthand_or_JSON(string text, string expected) =>
        Assert.Equal(
            expected, string.Join('|', MetadataText.Parse(text).Select(entry => $"{entry.Key}={entry.Value}")));

    [Theory]
    [InlineData("--metadata", "a")]
    [InlineData("--metadata", "a=1,A=2")]
    [InlineData("--metadata", "a=1,b=2,c")]
    [InlineData("--metadata", "a b=1")]
    [InlineData("--metadata", """{"a": 1}""")]
    [InlineData("--metadata", """{"a": "line\nbreak"}""")]
    [InlineData("--metadata", "file:///no/such/file")]
    [InlineData("--cache-control", "fileb://header")]
    [InlineData("--expires", "soon")]
    [InlineData("--expires", "12:00")]
    [InlineData("--expires", "1e300")]
    [InlineData("--grants", "write=id=1")]
    public void A_malformed_value_is_refused(string option, string value) =>
        Assert.Contains(
            option[2..6],
            Assert.Throws<UsageException>(() => ReadHeaders(option, value)).Message,
            StringComparison.Ordinal);

    [Theory]
    [InlineData("2034-02-03T04:05:06Z")]
    [InlineData("2034-02-03T06:05:06.750+02:00")]
    [InlineData("2034-02-03 04:05:06")]
    [InlineData("20340203T040506Z")]
    [InlineData("Mon, 03 Feb 2034 05:05:06 +0100")]
    [InlineData("Fri Feb  3 04:05:06 UTC 2034")]
    [InlineData("2022552306")]
    public void An_expiry_becomes_an_HTTP_date(string value) =>
        Assert.Equal("Fri, 03 Feb 2034 04:05:06 GMT", ReadHeaders("--expires", value)["expires"]);

    [Fact]
    public void A_bare_sse_means_AES256_and_an_empty_value_sets_nothing() => Assert.Equal(
        new() { ["x-amz-server-side-encryption"] = "AES256" }, ReadHeaders("--sse", "--cache-control", ""));

    [Theory]
    [InlineData("--profile cp --no-verify-ssl --region=r ls b", "ls --profile cp --no-verify-ssl --region=r b")]
    [InlineData("cp --acl= a -- --b=", "cp --acl  a -- --b=")]
    [InlineData("--help cp", "--help cp")]
    [InlineData("--quiet server --address= cp", "--quiet server --address= cp")]
    [InlineData("--profile", "--profile")]
    public void Options_may_precede_an_object_command(string line, string expected) =>
        Assert.Equal(expected, string.Join(' ', AwsSyntax.Normalize(line.Split(' '), ObjectCommands.Contains)));

    [Theory]
    [InlineData("sync a s3://b --sse-c-key secret", "--sse-c-key is not supported; use the AWS CLI")]
    [InlineData("cp a s3://b --sse-c-key=secret", "--sse-c-key is not supported; use the AWS CLI")]
    [InlineData("rm s3://b/k --request-payer", "--request-payer is not supported")]
    [InlineData("mv a s3://b/ --dryrun=false", "--dryrun takes no value")]
    [InlineData("cp a s3://b --copy-props all", "--copy-props: the supported values are")]
    [InlineData("sync s3://b a --case-conflict error", "--case-conflict: the supported values are")]
    public void An_option_without_the_same_meaning_is_refused(string line, string expected)
    {
        string[] words = line.Split(' ');

        string problem =
            Assert.Single(ArgumentProblems.Find(CairnCommandLine.BuildRoot([], words).Parse(words), words));

        Assert.StartsWith(expected, problem, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("notes.TXT", "text/plain; charset=utf-8")]
    [InlineData("README.md", "text/markdown; charset=utf-8")]
    [InlineData("table.csv", "text/csv; charset=utf-8")]
    [InlineData("index.html", "text/html")]
    [InlineData("live.m3u8", "application/vnd.apple.mpegurl")]
    [InlineData("talk.opus", "audio/ogg")]
    [InlineData("film.mkv", "video/x-matroska")]
    public void A_name_gets_a_type_that_a_browser_can_use(string name, string expected) =>
        Assert.Equal(expected, ContentTypes.Guess(name));

    [Theory]
    [InlineData(0, "c3bc", "text/plain; charset=utf-8")]
    [InlineData(4095, "c3bc", "text/plain; charset=utf-8")]
    [InlineData(0, "fc61", "text/plain")]
    public async Task Text_in_another_encoding_is_not_declared_as_UTF8(int offset, string bytes, string expected)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-types-");
        string path = Path.Join(folder.FullName, "a.txt");
        File.WriteAllBytes(path, [.. new byte[offset], .. Convert.FromHexString(bytes)]);
        using FileContent content = new(path, LocalFiles.Current);
        folder.Delete(recursive: true);

        Assert.Equal(
            expected, (await content.ReadHeadersAsync("a.txt", TestContext.Current.CancellationToken))["content-type"]);

        // Reading the sample must not consume it.
        Assert.Equal(offset + 2, await content.FillAsync(new byte[8192], TestContext.Current.CancellationToken));
    }

    private static Dictionary<string, string> ReadHeaders(params string[] words)
    {
        Command command = new("test");
        return new HeaderOptions(command).Read(command.Parse(words));
    }
}
