using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.Tokens;
using Xunit;

namespace Cairn.FunctionalTests.WebConsole;

public sealed class OpenIdSignInTests(S3Server server)
{
    private const string Path = AdminPaths.Root + AdminPaths.SessionOpenId;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("nothing", "idp/carol")]
    [InlineData("browser", "not started in this browser")]
    [InlineData("state", "not started in this browser")]
    [InlineData("issuer", "a different identity provider")]
    [InlineData("code", "already used")]
    [InlineData("nonce", "for another sign-in")]
    [InlineData("audience", "for another sign-in")]
    [InlineData("key", "InvalidIdentityToken")]
    [InlineData("policy", "no permissions")]
    [InlineData("answer", "did not return a token")]
    public async Task A_browser_is_signed_in_only_if_nothing_is_wrong(string wrong, string told)
    {
        await using OpenIdServer provider = await OpenIdServer.StartAsync();
        Uri console = await server.StartConsoleAsync(
            change: parts => parts with { OpenId = [provider.Options with { ClientSecret = "s" }] });
        using Browser first = new(console), second = new(console);
        ProviderVisit visit = await BeginAsync(first);
        var asked = QueryHelpers.ParseQuery(new Uri(visit.Address).Query);
        Assert.Equal($"{console}oauth_callback", asked["redirect_uri"]);

        SecurityTokenDescriptor token = provider.Describe("carol", Choose("policy", "readonly"));
        token.Claims["nonce"] = Choose("nonce", asked["nonce"]!);
        token.Audience = Choose("audience", token.Audience);
        provider.Key = wrong == "key" ? OpenIdServer.NewKey("one") : provider.Key;
        token.SigningCredentials = new SigningCredentials(provider.Key, SecurityAlgorithms.RsaSha256);
        provider.Redeem = (form, authorization) => wrong == "answer" ? Results.Text("<html>")
            : form["code"] == "good" && authorization == "Basic Y2Fpcm46cw==" && form["redirect_uri"] == asked["redirect_uri"]
                && Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes($"{form["code_verifier"]}"))) == asked["code_challenge"]
                ? Results.Json(new { id_token = OpenIdServer.Write(token) })
                : Results.BadRequest(new { error = "invalid_grant" });

        Browser browser = wrong == "browser" ? second : first;
        ProviderReturn returned = new(Choose("code", "good"), Choose("state", visit.State), Choose("issuer", provider.Issuer));
        using StringContent document = new(System.Text.Json.JsonSerializer.Serialize(returned, IdentityJson.Default.ProviderReturn));
        using HttpResponseMessage answer = await browser.SendAsync(HttpMethod.Post, Path + "/finish", document);
        Assert.Contains(told, await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
        Assert.Equal(
            wrong == "nothing" ? HttpStatusCode.OK : HttpStatusCode.Unauthorized,
            await browser.StatusOfAsync(HttpMethod.Get, Browser.SessionPath));
        Assert.NotEqual(HttpStatusCode.OK, await browser.StatusOfAsync(HttpMethod.Get, AdminPaths.Root + AdminPaths.Settings));

        string Choose(string part, string right) => wrong == part ? "other" : right;
    }

    // On a busy machine the provider's first answer can miss the node's five seconds. The node then says to try again.
    private static async Task<ProviderVisit> BeginAsync(Browser browser)
    {
        for (int tries = 1; ; tries++)
        {
            using HttpResponseMessage begun = await browser.SendAsync(HttpMethod.Post, Path + "?name=idp");
            if (begun.IsSuccessStatusCode)
            {
                return (await begun.Content.ReadFromJsonAsync(IdentityJson.Default.ProviderVisit, Token))!;
            }

            string told = await begun.Content.ReadAsStringAsync(Token);
            Assert.True(tries < 30 && told.Contains("cannot be reached", StringComparison.Ordinal), told);
            await Task.Delay(TimeSpan.FromSeconds(1), Token);
        }
    }
}
