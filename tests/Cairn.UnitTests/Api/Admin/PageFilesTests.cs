using System.Reflection;
using Cairn.Admin.WebConsole;
using Cairn.Http.Hosting;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

public sealed class PageFilesTests
{
    [Theory]
    [InlineData("assets/app.js")]
    [InlineData(@"assets\app.js")]
    public async Task An_asset_is_served_from_a_build_on_Linux_or_Windows(string resourceName)
    {
        using MemoryStream body = new();
        DefaultHttpContext context = new();
        context.Request.Method = HttpMethods.Get;
        context.Request.Path = "/assets/app.js";
        context.Response.Body = body;

        await new PageFiles(new OneResourceAssembly(resourceName), ConsoleRoot.Top).AnswerAsync(context);

        Assert.Equal(StatusCodes.Status200OK, context.Response.StatusCode);
        Assert.Equal("script"u8.ToArray(), body.ToArray());
    }

    private sealed class OneResourceAssembly(string resourceName) : Assembly
    {
        public override string[] GetManifestResourceNames() => [resourceName];

        public override Stream? GetManifestResourceStream(string name) =>
            name == resourceName ? new MemoryStream("script"u8.ToArray()) : null;
    }
}
