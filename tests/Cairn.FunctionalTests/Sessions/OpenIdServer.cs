using System.Net;
using System.Security.Cryptography;
using Cairn.Admin.Sts.OpenId;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Cairn.FunctionalTests.Sessions;

/// <summary>An identity provider that signs whatever a test wants.</summary>
internal sealed class OpenIdServer : IAsyncDisposable
{
    public const string Client = "cairn";

    private readonly WebApplication _application;

    private OpenIdServer(WebApplication application) => _application = application;

    public string Issuer { get; private set; } = "";

    public RsaSecurityKey Key { get; set; } = NewKey("one");

    /// <summary>Answers the discovery document in another way.</summary>
    public Func<HttpContext, Task>? Instead { get; set; }

    /// <summary>Answers a request for a token, given its form and its Authorization header.</summary>
    public Func<IFormCollection, string?, IResult>? Redeem { get; set; }

    public int Requests { get; private set; }

    public OpenIdOptions Options => new("idp", new Uri(Issuer + "/.well-known/openid-configuration"), [Client]) { GroupsClaim = "groups" };

    public static RsaSecurityKey NewKey(string id) => new(RSA.Create(2048)) { KeyId = id };

    public static async Task<OpenIdServer> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        WebApplication application = builder.Build();
        var server = new OpenIdServer(application);
        application.MapGet("/.well-known/openid-configuration", server.AnswerAsync);
        application.MapGet("/keys", server.GetKeys);
        application.MapPost(
            "/token", async (HttpRequest request) => server.Redeem!(await request.ReadFormAsync(), request.Headers.Authorization));
        await application.StartAsync();
        server.Issuer = application.Urls.First();
        return server;
    }

    /// <summary>A token as this provider would give it.</summary>
    public SecurityTokenDescriptor Describe(string subject, params string[] policies) => new()
    {
        Issuer = Issuer,
        Audience = Client,
        IssuedAt = DateTime.UtcNow,
        Expires = DateTime.UtcNow.AddMinutes(5),
        Claims = new Dictionary<string, object> { ["sub"] = subject, ["policy"] = policies, ["preferred_username"] = "Carol" },
        SigningCredentials = new SigningCredentials(Key, SecurityAlgorithms.RsaSha256),
    };

    public static string Write(SecurityTokenDescriptor token) =>
        new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(token);

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private Task AnswerAsync(HttpContext http)
    {
        Requests++;
        return Instead?.Invoke(http) ?? http.Response.WriteAsJsonAsync(new
        {
            issuer = Issuer, jwks_uri = Issuer + "/keys", id_token_signing_alg_values_supported = (string[])["RS256", "HS256", "none"],
            authorization_endpoint = Issuer + "/auth", token_endpoint = Issuer + "/token",
        });
    }

    private IResult GetKeys()
    {
        RSAParameters key = Key.Rsa.ExportParameters(includePrivateParameters: false);
        return Results.Json(new
        {
            keys = (object[])
            [
                new
                {
                    kty = "RSA", use = "sig", kid = Key.KeyId, n = Base64UrlEncoder.Encode(key.Modulus),
                    e = Base64UrlEncoder.Encode(key.Exponent),
                },
                // A provider must not publish such a key. Some do, and whoever reads it could sign with it.
                new { kty = "oct", kid = "shared", k = Base64UrlEncoder.Encode(new byte[32]) },
            ],
        });
    }
}
