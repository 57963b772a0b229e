using System.Net;
using System.Xml.Linq;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.SignIn;

/// <summary>Method: a node that asks a real directory, its command line for the rights, and AWS's client with the keys.</summary>
[Trait("suite", "interop")]
public sealed class LdapKeysTests : IAsyncLifetime
{
    private static readonly XNamespace Sts = "https://sts.amazonaws.com/doc/2011-06-15/";

    private readonly ScratchFolder _folder = new();
    private Slapd _directory = null!;
    private ProcessNode _node = null!;

    public async ValueTask InitializeAsync()
    {
        _directory = await Slapd.StartNewAsync();
        _node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            DriveCount = 1,
            Arguments = ["--identity-ldap-ca-file", _directory.AuthoritiesFile, "--identity-ldap-user-filter", "(uid=%s)"],
            Environment = new Dictionary<string, string>
            {
                ["MINIO_IDENTITY_LDAP_SERVER_ADDR"] = $"127.0.0.1:{_directory.TlsPort}",
                ["MINIO_IDENTITY_LDAP_LOOKUP_BIND_DN"] = Slapd.LookupName,
                ["MINIO_IDENTITY_LDAP_LOOKUP_BIND_PASSWORD"] = Slapd.LookupPassword,
                ["MINIO_IDENTITY_LDAP_USER_DN_SEARCH_BASE_DN"] = Slapd.People,
                ["CAIRN_IDENTITY_LDAP_GROUP_BASE"] = Slapd.Groups,
                ["CAIRN_IDENTITY_LDAP_GROUP_FILTER"] = "(&(objectClass=groupOfNames)(member=%d))",
            },
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _directory.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Rights_of_a_group_of_the_directory_count_for_its_members_alone()
    {
        using AmazonS3Client root = S3Clients.Create(TestEndpoint.Of(_node));
        await root.PutBucketAsync("photos");
        Assert.Contains("AccessDenied", await RefuseAsync("alice", "secret of alice"), StringComparison.Ordinal);

        await AdminAsync("policy", "attach", "readwrite", "--group", $"CN=Editors, {Slapd.Groups}");
        using (AmazonS3Client alice = await SignInAsync("alice", "secret of alice"))
        using (AmazonS3Client carol = await SignInAsync("carol", "secret of carol"))
        {
            await alice.PutObjectAsync(new() { BucketName = "photos", Key = "a", ContentBody = "by alice" });
            Assert.Single((await carol.ListObjectsV2Async(new() { BucketName = "photos" })).S3Objects);
            Assert.Contains("AccessDenied", await RefuseAsync("bob", "secret of bob"), StringComparison.Ordinal);

            // One person may have rights of his own, and all rights end with what gave them.
            await AdminAsync("policy", "attach", "readonly", "--user", $"uid=bob,{Slapd.People}");
            using AmazonS3Client bob = await SignInAsync("bob", "secret of bob");
            using GetObjectResponse read = await bob.GetObjectAsync("photos", "a");
            Assert.Equal("by alice".Length, read.ContentLength);
            await DenyAsync(() => bob.PutObjectAsync(new() { BucketName = "photos", Key = "b", ContentBody = "by bob" }));
            await AdminAsync("policy", "detach", "readwrite", "--group", $"cn=editors,{Slapd.Groups}");
            await DenyAsync(() => alice.PutObjectAsync(new() { BucketName = "photos", Key = "b", ContentBody = "by alice" }));
        }

        Assert.DoesNotContain("secret of", _node.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Known_sessions_go_on_while_the_directory_is_away_and_nobody_else_is_let_in()
    {
        await AdminAsync("policy", "attach", "readwrite", "--group", $"cn=editors,{Slapd.Groups}");
        using AmazonS3Client alice = await SignInAsync("alice", "secret of alice");
        Assert.Contains("AccessDenied", await RefuseAsync("alice", "secret of bob"), StringComparison.Ordinal);
        await _directory.StopAsync();
        Assert.Contains("IDPCommunicationError", await RefuseAsync("alice", "secret of alice"), StringComparison.Ordinal);
        await alice.PutBucketAsync("photos");

        await _directory.StartAsync();
        using AmazonS3Client again = await SignInAsync("alice", "secret of alice");
        Assert.Single((await again.ListBucketsAsync()).Buckets);
    }

    [Fact]
    public async Task People_of_the_directory_sign_in_to_the_web_console()
    {
        await AdminAsync("policy", "attach", "readwrite", "--group", $"cn=editors,{Slapd.Groups}");
        using var browser = new HttpClient { BaseAddress = _node.ConsoleEndpoint };
        browser.DefaultRequestHeaders.Add("X-Cairn-Console", "1");
        Assert.Equal(HttpStatusCode.Forbidden, await EnterAsync(browser, "alice", "secret of bob"));
        Assert.Equal(HttpStatusCode.OK, await EnterAsync(browser, "alice", "secret of alice"));
        Assert.Contains("ListAllMyBucketsResult", await browser.GetStringAsync("/s3/"), StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> EnterAsync(HttpClient browser, string name, string password)
    {
        using var document = new StringContent($$"""{"user":"{{name}}","password":"{{password}}"}""");
        using HttpResponseMessage answer = await browser.PostAsync("/cairn/admin/v1/session", document);
        return answer.StatusCode;
    }

    private static async Task DenyAsync(Func<Task> act) => Assert.Equal(
        "AccessDenied", (await Assert.ThrowsAsync<AmazonS3Exception>(act)).ErrorCode);

    private async Task AdminAsync(params string[] command)
    {
        var environment = new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = _node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = _node.SecretKey,
        };
        await new ForeignProgram(CairnExecutable.FilePath, _folder.Location, environment)
            .CallAsync(["admin", .. command, "--endpoint", _node.Endpoint.ToString()]);
    }

    private async Task<AmazonS3Client> SignInAsync(string name, string password)
    {
        (HttpStatusCode status, string text) = await AskAsync(name, password);
        Assert.True(status == HttpStatusCode.OK, text);
        XElement keys = XDocument.Parse(text).Descendants(Sts + "Credentials").Single();
        return new AmazonS3Client(
            new SessionAWSCredentials(
                keys.Element(Sts + "AccessKeyId")!.Value,
                keys.Element(Sts + "SecretAccessKey")!.Value,
                keys.Element(Sts + "SessionToken")!.Value),
            new AmazonS3Config
            {
                ServiceURL = _node.Endpoint.ToString(),
                ForcePathStyle = true,
                AuthenticationRegion = TestEndpoint.Region,
                MaxErrorRetry = 0,
            });
    }

    private async Task<string> RefuseAsync(string name, string password)
    {
        (HttpStatusCode status, string text) = await AskAsync(name, password);
        Assert.NotEqual(HttpStatusCode.OK, status);
        return text;
    }

    private async Task<(HttpStatusCode Status, string Text)> AskAsync(string name, string password)
    {
        using var http = new HttpClient();
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["Action"] = "AssumeRoleWithLDAPIdentity",
            ["Version"] = "2011-06-15",
            ["LDAPUsername"] = name,
            ["LDAPPassword"] = password,
        });
        using HttpResponseMessage answer = await http.PostAsync(_node.Endpoint, form);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }
}
