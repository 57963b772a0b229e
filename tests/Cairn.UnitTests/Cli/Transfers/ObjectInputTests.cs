using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cairn.Cli;
using Cairn.Cli.Commands.Objects;
using Cairn.Cli.Credentials;
using Cairn.Cli.Transfers;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Codecs;
using Xunit;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>How the object commands read their arguments and choose credentials. No request is sent.</summary>
public sealed class ObjectInputTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("cairn-input-").FullName;
    private readonly LocalNode _node;

    public ObjectInputTests()
    {
        Directory.CreateDirectory($"{_home}/.aws");
        File.WriteAllText(
            $"{_home}/.aws/config",
            "[default]\r\nregion=home\r\n[profile  work] ; note\r\nservices = s\r\ns3 =\r\n  region = no\r\nregion = eu\r\n"
            + "[services s]\r\ns3 =\r\n  endpoint_url = http://work.test\r\nsqs =\r\n  endpoint_url = no\r\n[profile sso]\r\n",
            Encoding.Unicode);
        File.WriteAllText(
            $"{_home}/.aws/credentials",
            "[default]\naws_access_key_id=usual\naws_secret_access_key=s\n[work]\naws_access_key_id = work\naws_secret_access_key = s=\n");
        File.WriteAllText($"{_home}/root", "CAIRN_ROOT_USER=local\nCAIRN_ROOT_PASSWORD=s\n");
        File.SetUnixFileMode($"{_home}/root", UnixFileMode.UserRead);
        _node = LocalNode.TryAnnounce($"{_home}/root", ["http://[::]:7000", "http://other.test:7000"])!;
    }

    public void Dispose()
    {
        _node.Dispose();
        Directory.Delete(_home, recursive: true);
    }

    [Theory]
    [InlineData("", "", "local 127.0.0.1:7000 us-east-1")]
    [InlineData("--endpoint-url http://localhost:7000", "", "local 127.0.0.1:7000 us-east-1")]
    [InlineData("--endpoint http://127.0.0.1:7001", "", "usual 127.0.0.1:7001 home")]
    [InlineData("", "AWS_ENDPOINT_URL=http://other.test:7000", "usual other.test:7000 home")]
    [InlineData("", "AWS_PROFILE=work CAIRN_ROOT_USER=root CAIRN_ROOT_PASSWORD=s", "work work.test eu")]
    [InlineData("", "AWS_PROFILE=work AWS_ACCESS_KEY_ID=set AWS_SECRET_ACCESS_KEY=s AWS_REGION=r", "set work.test r")]
    [InlineData("", "AWS_DEFAULT_PROFILE=work", "work work.test eu")]
    [InlineData("--no-sign-request", "AWS_PROFILE=work", " work.test eu")]
    [InlineData("--profile work", "AWS_ACCESS_KEY_ID=set AWS_SECRET_ACCESS_KEY=s", "work work.test eu")]
    [InlineData("", "MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=s", "root 127.0.0.1:9000 us-east-1")]
    [InlineData("--endpoint http://other.test", "MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=s", "usual other.test home")]
    public void Credentials_are_chosen_in_the_documented_order(string flags, string variables, string expected)
    {
        S3ClientOptions chosen = Read(flags, variables);

        Assert.Equal(expected, $"{chosen.AccessKey} {chosen.Endpoint.Authority} {chosen.Region}");
    }

    [Theory]
    [InlineData("--profile misspelled")]
    [InlineData("--profile sso")]
    [InlineData("--access-key alone")]
    [InlineData("--endpoint localhost:7000")]
    [InlineData("--endpoint https://other.test --ca-bundle /no/such/file")]
    [InlineData("--endpoint https://other.test --ca-bundle /dev/null")]
    public void Incomplete_settings_do_not_fall_back_to_root(string flags) => Assert.Throws<UsageException>(() => Read(flags, ""));

    [Fact]
    public void A_CA_bundle_replaces_the_authorities_of_the_system()
    {
        using var key = ECDsa.Create();
        using X509Certificate2 authority = new CertificateRequest("CN=private", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        File.WriteAllText($"{_home}/ca.pem", authority.ExportCertificatePem());

        S3ClientOptions chosen = Read("--endpoint https://other.test", $"AWS_CA_BUNDLE={_home}/ca.pem");

        Assert.Equal("CN=private", Assert.Single(chosen.TrustedAuthorities!).Subject);
    }

    [Fact]
    public void The_note_of_an_earlier_process_with_the_same_id_is_ignored()
    {
        string[] lines = File.ReadAllLines($"{_home}/root.node");
        File.WriteAllLines($"{_home}/root.node", [lines[0], "earlier", .. lines[2..]]);

        Assert.Equal("usual", Read("", "").AccessKey);
    }

    [Theory]
    [InlineData("s3://b/a%20b?/../c", "b", "a%20b?/../c")]
    [InlineData("https://other.test/b/a%20b/../c", "b", "a b/../c")]
    [InlineData("./s3://b", null, "./s3://b")]
    public void Keys_are_not_normalized(string text, string? bucket, string path) =>
        Assert.Equal((bucket, path), (Operand.Parse(text).Bucket, Operand.Parse(text).Path));

    [Fact]
    public void A_first_include_excludes_all_other_names() => Assert.Equal(
        ["a/b.gz"], ((string[])["a/b.gz", "b.txt", "old/c.gz"]).Where(new NameFilter([("*.gz", true), ("old/*", false)]).Includes));

    [Fact]
    public void Random_input_is_parsed_or_refused_and_sorts_like_its_bytes()
    {
        Random random = new(1);
        string[] pieces =
            ["s3://", "http://", "/", "a", "*", "?", "\\", "%", "[default]", "[", "=", "\n", " ", "-", "\uff5e", "\U0001f600"];
        for (int round = 0; round < 5000; round++)
        {
            (string first, string second) = (Pick(), Pick());
            Assert.True(Record.Exception(() => Operand.Parse(first).Parent.Prefix) is null or UsageException, first);
            Assert.Null(AwsProfile.Parse("default", first + second, second).Keys);
            Assert.Equal(first.Length == 0 ? 1 : null, VersionFacts.CountParts(new string('a', 32) + first));
            NameFilter filter = new([(Pick(), true), (first, false)]);
            Assert.False(filter.ExcludesAllBelow(second) && filter.Includes(second + Pick()), first);
            Assert.Equal(
                Math.Sign(Encoding.UTF8.GetBytes(first).AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(second))),
                Math.Sign(Utf8Order.Compare(first, second)));
        }

        string Pick() => string.Concat(random.GetItems(pieces, random.Next(6)));
    }

    private S3ClientOptions Read(string flags, string variables)
    {
        Dictionary<string, string> environment = $"HOME={_home} CAIRN_CREDENTIALS_FILE={_home}/root {variables}".Trim().Split(' ')
            .Select(variable => variable.Split('=')).ToDictionary(parts => parts[0], parts => parts[1]);
        Command command = new("test");
        return new ConnectionOptions(command).Read(command.Parse(flags), environment.GetValueOrDefault);
    }
}
