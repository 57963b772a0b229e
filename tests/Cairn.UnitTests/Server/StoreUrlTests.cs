using System.Net;
using Cairn.Http.Hosting;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class StoreUrlTests
{
    [Theory]
    [InlineData("0a1b2c", 9000, "localhost:19000", "", "http://localhost:19000/")]
    [InlineData("0a1b2c", 9000, "s3.example.com", "https", "https://s3.example.com/")]
    [InlineData("0a1b2c", 9000, "", "", "http://0a1b2c:9000/")]
    [InlineData("0a1b2c", 9001, "[::1]:9001", "", "http://[::1]:9000/")]
    [InlineData("10.0.0.1", 9001, "store:9001", "", "http://store:9000/")]
    [InlineData("10.0.0.2", 9001, "store:9001", "", "http://10.0.0.2:9000/")]
    public void Links_follow_the_request_unless_a_url_is_configured(
        string own, int port, string host, string forwarded, string expected)
    {
        DefaultHttpContext context = new();
        context.Connection.LocalIpAddress = IPAddress.Parse("::ffff:10.0.0.1");
        context.Connection.LocalPort = port;
        context.Request.Scheme = "http";
        context.Request.Headers.Host = host;
        context.Request.Headers["X-Forwarded-Proto"] = forwarded;
        Uri url = new($"http://{own}:9000");

        Assert.Equal(expected, new StoreUrl(url, IsConfigured: false).For(context.Request).ToString());
        Assert.Equal(url, new StoreUrl(url).For(context.Request));
    }
}
