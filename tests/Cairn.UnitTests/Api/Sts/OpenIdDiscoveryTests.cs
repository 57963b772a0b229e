using System.Net;
using System.Net.Sockets;
using Cairn.Admin.Sts.OpenId;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Xunit;

namespace Cairn.UnitTests.Api.Sts;

public sealed class OpenIdDiscoveryTests
{
    private const string Address = "https://idp/.well-known/openid-configuration";

    private readonly SetTime _time = new();
    private readonly Provider _provider = new();
    private readonly OpenIdDiscovery _discovery;

    public OpenIdDiscoveryTests() => _discovery = new OpenIdDiscovery(Address, _provider, _time, NullLogger.Instance);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keys_are_read_once_and_again_when_a_newer_one_is_needed()
    {
        OpenIdConnectConfiguration first = await KnownAsync();
        Assert.Equal("one", Assert.Single(first.SigningKeys).KeyId);
        Assert.Same(first, await KnownAsync());

        // Invented keys in tokens do not make it ask all the time.
        _provider.Key = "two";
        Assert.Same(first, await KnownAsync(first));
        Assert.Equal(1, _provider.Reads);
        _time.Now += TimeSpan.FromSeconds(5);
        Assert.Equal("two", Assert.Single((await KnownAsync(first)).SigningKeys).KeyId);
        Assert.Equal(2, _provider.Reads);
    }

    [Fact]
    public async Task Keys_that_the_provider_withdrew_let_nobody_in_after_an_hour()
    {
        await KnownAsync();
        _provider.Key = "two";
        _time.Now += TimeSpan.FromHours(1);
        Assert.Equal("two", Assert.Single((await KnownAsync()).SigningKeys).KeyId);
    }

    [Fact]
    public async Task Provider_that_is_away_is_asked_now_and_then_and_its_keys_count_for_a_day()
    {
        _provider.IsAway = true;
        Assert.Null(await _discovery.GetAsync(null, Cancellation));
        Assert.Null(await _discovery.GetAsync(null, Cancellation));
        Assert.Equal(1, _provider.Reads);

        _provider.IsAway = false;
        _time.Now += TimeSpan.FromSeconds(5);
        OpenIdConnectConfiguration known = await KnownAsync();
        _provider.IsAway = true;
        _time.Now += TimeSpan.FromHours(23);
        Assert.Same(known, await KnownAsync());
        _time.Now += TimeSpan.FromHours(1);
        Assert.Null(await _discovery.GetAsync(null, Cancellation));
    }

    [Fact]
    public async Task Keys_do_not_come_by_http_where_the_provider_is_reached_by_https()
    {
        // Where the request would end up if it were sent.
        using TcpListener own = new(IPAddress.Loopback, 0);
        own.Start();
        var documents = new BoundedDocuments(new Uri(Address));
        HttpRequestException refusal = await Assert.ThrowsAsync<HttpRequestException>(
            () => documents.GetDocumentAsync($"http://{own.LocalEndpoint}/keys", Cancellation));
        Assert.Contains("not an acceptable URL for the provider's keys", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HttpRequestException>(
            () => new BoundedDocuments(new Uri("http://idp")).GetDocumentAsync("file:///etc/hostname", Cancellation));
    }

    [Fact]
    public async Task The_log_names_the_address_of_a_provider_without_its_query()
    {
        Lines log = [];
        OpenIdDiscovery discovery = new($"{Address}?key=hidden", _provider, _time, log);
        _provider.IsAway = true;
        await discovery.GetAsync(null, Cancellation);
        _provider.IsAway = false;
        _time.Now += TimeSpan.FromSeconds(5);
        await discovery.GetAsync(null, Cancellation);
        Assert.Equal(2, log.Count(line => line.Contains(Address, StringComparison.Ordinal)));
        Assert.DoesNotContain(log, line => line.Contains("hidden", StringComparison.Ordinal));
    }

    private async Task<OpenIdConnectConfiguration> KnownAsync(OpenIdConnectConfiguration? than = null)
    {
        OpenIdConnectConfiguration? known = await _discovery.GetAsync(than, Cancellation);
        Assert.NotNull(known);
        return known;
    }

    private sealed class Provider : IDocumentRetriever
    {
        public string Key { get; set; } = "one";

        public bool IsAway { get; set; }

        /// <summary>How often the discovery document was asked for.</summary>
        public int Reads { get; private set; }

        public Task<string> GetDocumentAsync(string address, CancellationToken cancel)
        {
            Reads += address == Address ? 1 : 0;
            return IsAway ? Task.FromException<string>(new HttpRequestException($"{address} answers 503"))
                : Task.FromResult(address.StartsWith(Address, StringComparison.Ordinal)
                    ? """{"issuer":"https://idp","jwks_uri":"https://idp/keys"}"""
                    : $$"""{"keys":[{"kty":"RSA","use":"sig","kid":"{{Key}}","n":"AQAB","e":"AQAB"}]}""");
        }
    }

    private sealed class Lines : List<string>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }

    private sealed class SetTime : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
