using Cairn.Admin.Sts.OpenId;
using Cairn.UnitTests.Client;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Api.Sts;

public sealed class BoundedDocumentsTests : IDisposable
{
    private readonly string _token = Path.GetTempFileName();

    public BoundedDocumentsTests() => File.WriteAllText(_token, "secret\n");

    [Theory]
    [InlineData(false, 200, "own /keys Bearer secret")]
    [InlineData(true, 200, "own /cluster/openid/v1/jwks Bearer secret")]
    [InlineData(true, 404, "other /keys ")]
    [InlineData(true, 307, "other /keys ")]
    public async Task The_token_goes_only_to_the_server_of_the_discovery_url(bool isElsewhere, int status, string seen)
    {
        await using ScriptedServer other = await ScriptedServer.StartAsync(call => EchoAsync("other", call));
        await using ScriptedServer own = await ScriptedServer.StartAsync(call =>
        {
            call.Response.StatusCode = status;
            call.Response.Headers.Location = other.Options.Endpoint.AbsoluteUri;
            return EchoAsync("own", call);
        });
        Uri discovery = new(own.Options.Endpoint, "/cluster/.well-known/openid-configuration");
        Uri keys = new((isElsewhere ? other : own).Options.Endpoint, "/keys");
        BoundedDocuments documents = new(discovery, _token);
        Assert.Equal(seen, await documents.GetDocumentAsync(keys.AbsoluteUri, TestContext.Current.CancellationToken));
        Assert.Equal(status == 200 ? 0 : 1, other.Requests.Count);
    }

    public void Dispose() => File.Delete(_token);

    private static Task EchoAsync(string server, HttpContext call) =>
        call.Response.WriteAsync($"{server} {call.Request.Path} {call.Request.Headers.Authorization}");
}
