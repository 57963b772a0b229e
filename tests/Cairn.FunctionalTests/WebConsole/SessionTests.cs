using System.Diagnostics;
using System.Net;
using Amazon.SecurityToken.Model;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.FunctionalTests.Sessions;
using Xunit;

namespace Cairn.FunctionalTests.WebConsole;

/// <summary>Method: people sign in to consoles of several nodes over one store.</summary>
public sealed class SessionTests(S3Server server)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Session_of_root_counts_on_every_node_until_the_browser_signs_out()
    {
        using Browser browser = new(await server.StartConsoleAsync());
        Assert.Equal(HttpStatusCode.Unauthorized, await browser.StatusOfAsync(HttpMethod.Get, Browser.SessionPath));
        using HttpResponseMessage signedIn = await browser.TrySignInAsync(S3Server.AccessKey, S3Server.SecretKey);
        string cookie = Assert.Single(signedIn.Headers.GetValues("Set-Cookie"));
        Assert.Contains("; path=/; samesite=strict; httponly", cookie, StringComparison.Ordinal);
        Assert.DoesNotContain("domain", cookie, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("secure", cookie, StringComparison.OrdinalIgnoreCase);
        SessionReport? report = await signedIn.Content.ReadFromJsonAsync(IdentityJson.Default.SessionReport, Cancellation);
        Assert.True(report is { User: S3Server.AccessKey, IsRoot: true, Account: "000000000000" });
        Assert.Contains("admin:CreateAccount", report.Actions);
        Assert.InRange(report.End - DateTimeOffset.UtcNow, TimeSpan.FromHours(11), TimeSpan.FromHours(13));

        using Browser elsewhere = new(await server.StartConsoleAsync());
        Assert.Equal(HttpStatusCode.OK, await elsewhere.StatusOfAsync(HttpMethod.Get, Browser.SessionPath, ("Cookie", browser.Cookie)));
        Assert.Equal(HttpStatusCode.NoContent, await browser.StatusOfAsync(HttpMethod.Delete, Browser.SessionPath));
        Assert.Empty(browser.Cookie);
    }

    [Fact]
    public async Task Cookie_is_for_https_alone_where_a_proxy_has_taken_tls_off()
    {
        using Browser browser = new(await server.StartConsoleAsync());
        using HttpResponseMessage answer = await browser.SendAsync(
            HttpMethod.Post,
            Browser.SessionPath,
            Browser.DocumentOf(S3Server.AccessKey, S3Server.SecretKey),
            ("X-Forwarded-Proto", "https"));
        Assert.Contains("; secure;", Assert.Single(answer.Headers.GetValues("Set-Cookie")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task User_hears_what_he_may_do_and_can_do_no_more()
    {
        Uri console = await server.StartConsoleAsync();
        using TestUser user = await TestUser.AddWithAsync(
            server, """{"Effect":"Allow","Action":["admin:ServerInfo","s3:ListAllMyBuckets"],"Resource":"*"}""");
        using Browser browser = await Browser.SignInAsync(console, user.AccessKey, user.SecretKey);
        using HttpResponseMessage answer = await browser.GetAsync(Browser.SessionPath);
        SessionReport? report = await answer.Content.ReadFromJsonAsync(IdentityJson.Default.SessionReport, Cancellation);
        Assert.Equal(["admin:ServerInfo", "s3:ListAllMyBuckets"], report!.Actions);
        Assert.True(report is { IsRoot: false } && report.User == user.Name);
        Assert.Equal(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, "/cairn/admin/v1/cluster"));
        Assert.Equal(HttpStatusCode.Forbidden, await browser.StatusOfAsync(HttpMethod.Get, "/cairn/admin/v1/users"));
    }

    [Theory]
    [InlineData("s3:CreateBucket", "team-*", "", "")]
    [InlineData("s3:GetObject", "*", "", "s3:CreateBucket")]
    [InlineData("s3:*", "photos/in/*.jpg", "?bucket=photos", "")]
    [InlineData("s3:*", "photos/${aws:username}/*", "?bucket=photos&prefix=any/", "")]
    [InlineData("s3:PutObject", "photos/in/*", "?bucket=photos&prefix=in/day/", "s3:PutObjectTagging s3:DeleteObject")]
    [InlineData("s3:*", "photos/in/*", "?bucket=photos&prefix=out/", "s3:PutObject s3:PutObjectTagging s3:DeleteObject")]
    [InlineData("s3:*", "photos", "?bucket=photos", "s3:PutObject s3:PutObjectTagging s3:DeleteObject")]
    public async Task User_lacks_only_what_no_name_would_allow(string action, string resource, string query, string lacks)
    {
        using TestUser user = await TestUser.AddWithAsync(
            server, $$"""{"Effect":"Allow","Action":"{{action}}","Resource":"arn:aws:s3:::{{resource}}"}""");
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync(), user.AccessKey, user.SecretKey);
        using HttpResponseMessage answer = await browser.GetAsync(Browser.SessionPath + query);
        SessionReport? report = await answer.Content.ReadFromJsonAsync(IdentityJson.Default.SessionReport, Cancellation);
        Assert.Equal(lacks, string.Join(' ', report!.Lacks!));
    }

    [Theory]
    [InlineData("disable")]
    [InlineData("remove")]
    [InlineData("revoke")]
    public async Task Session_ends_with_the_rights_of_its_user(string change)
    {
        Uri console = await server.StartConsoleAsync();
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        using Browser browser = await Browser.SignInAsync(console, user.AccessKey, user.SecretKey);
        Assert.Equal(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, "/s3/"));
        await (change switch
        {
            "disable" => root.Admin.DisableUserAsync(user.Name, Cancellation),
            "remove" => root.Admin.RemoveUserAsync(user.Name, Cancellation),
            _ => root.Admin.RevokeSessionsAsync(user.Name, Cancellation),
        });
        Assert.Equal(HttpStatusCode.Unauthorized, await browser.StatusOfAsync(HttpMethod.Get, "/s3/"));
    }

    [Fact]
    public async Task Session_ends_when_its_time_is_over()
    {
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        using Browser later = new(await server.StartConsoleAsync(new LaterTime(TimeSpan.FromHours(13))));
        Assert.Equal(HttpStatusCode.Unauthorized, await later.StatusOfAsync(HttpMethod.Get, "/s3/", ("Cookie", browser.Cookie)));
    }

    [Fact]
    public async Task Cookie_counts_on_the_port_of_the_console_alone_and_a_signature_does_not()
    {
        string bucket = await server.NewBucketAsync();
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        Assert.Equal(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, $"/s3/{bucket}"));
        using Browser other = new(server.Address);
        Assert.Equal(HttpStatusCode.Forbidden, await other.StatusOfAsync(HttpMethod.Get, $"/{bucket}", ("Cookie", browser.Cookie)));
        Assert.Equal(
            HttpStatusCode.Forbidden,
            await other.StatusOfAsync(HttpMethod.Get, "/cairn/admin/v1/cluster", ("Cookie", browser.Cookie)));

        RawResponse signed = await new RawS3(browser.Console, server.Signer).GetAsync("/cairn/admin/v1/cluster");
        Assert.Equal(401, signed.Status);
    }

    /// <summary>They stand in every link that is signed with them.</summary>
    [Fact]
    public async Task Token_of_temporary_keys_is_no_session_of_the_console()
    {
        using Browser browser = await Browser.SignInAsync(await server.StartConsoleAsync());
        Credentials keys = await StsRequests.AssumeRoleAsync(server.Address, S3Server.AccessKey, S3Server.SecretKey);
        string name = browser.Cookie.Split('=')[0];
        using Browser thief = new(browser.Console);
        Assert.Equal(HttpStatusCode.Unauthorized, await thief.StatusOfAsync(
            HttpMethod.Get, "/s3/", ("Cookie", $"{name}={keys.AccessKeyId}.{keys.SessionToken}")));
    }

    [Fact]
    public async Task Wrong_password_and_unknown_user_are_refused_alike_and_after_five_failures_one_has_to_wait()
    {
        Uri console = await server.StartConsoleAsync();
        using TestUser user = await TestUser.AddAsync(server, "readwrite");
        using Browser browser = new(console);
        long began = Stopwatch.GetTimestamp();
        string[] answers = await Task.WhenAll(new[] { user.AccessKey, S3Server.AccessKey, "nobody-" + user.AccessKey }.Select(RefuseAsync));
        Assert.Single(answers.Distinct());
        Assert.True(Stopwatch.GetElapsedTime(began) >= TimeSpan.FromSeconds(0.99), "The refusals were not delayed.");

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RefuseAsync(user.AccessKey)));
        using HttpResponseMessage waiting = await browser.TrySignInAsync(user.AccessKey, user.SecretKey);
        Assert.Equal(HttpStatusCode.TooManyRequests, waiting.StatusCode);
        Assert.InRange(waiting.Headers.RetryAfter!.Delta!.Value, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

        using Browser elsewhere = new(console, IPAddress.Parse("127.0.0.2"));
        using HttpResponseMessage signedIn = await elsewhere.TrySignInAsync(user.AccessKey, user.SecretKey);
        Assert.Equal(HttpStatusCode.OK, signedIn.StatusCode);

        async Task<string> RefuseAsync(string name)
        {
            using HttpResponseMessage answer = await browser.TrySignInAsync(name, "wrong password");
            Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
            Assert.False(answer.Headers.Contains("Set-Cookie"));
            return (await answer.Content.ReadFromJsonAsync(AdminJson.Default.AdminError, Cancellation))!.Message;
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("""{"user":"a"}""")]
    [InlineData("""{"user":"a","password":7}""")]
    public async Task Sign_in_without_a_name_and_a_password_is_refused(string document)
    {
        using Browser browser = new(await server.StartConsoleAsync());
        using HttpResponseMessage answer = await browser.SendAsync(HttpMethod.Post, Browser.SessionPath, new StringContent(document));
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
    }

    private sealed class LaterTime(TimeSpan span) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + span;
    }
}
