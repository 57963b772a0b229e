using Cairn.Cli.Salvage;
using Cairn.UnitTests.Client;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Salvage;

public sealed class SalvageServerTests
{
    [Theory]
    [InlineData(400, "KeyTooLongError", typeof(InvalidDataException))]
    [InlineData(403, "InvalidAccessKeyId", typeof(IOException))]
    [InlineData(500, "InternalError", typeof(IOException))]
    public async Task Failed_delete_marker_ends_the_run_only_if_the_target_fails(int status, string code, Type thrown)
    {
        RequestDelegate ok = ScriptedServer.Respond(200, "");
        await using ScriptedServer server = await ScriptedServer.StartAsync(
            ScriptedServer.Respond(404, ""), ok, ok, ScriptedServer.Refuse(status, code));
        using SalvageServer target = new(server.Options, prefix: "");

        await Assert.ThrowsAsync(thrown, () => target.HideAsync("bucket", "key", CancellationToken.None));
        Assert.Equal("DELETE /bucket/key", server.Requests.Last());
    }
}
