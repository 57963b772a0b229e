using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.SignIn;

/// <summary>An identity provider of others on this machine (npm's oidc-provider), and the browser that signs in to it.</summary>
internal sealed partial class OidcProvider : IAsyncDisposable
{
    private static readonly string Program = InstalledPrograms.Node;

    private readonly int _port = FreePorts.Pick(1);
    private Process? _process;

    public string Configuration => $"{Issuer}/.well-known/openid-configuration";

    private string Issuer => $"http://127.0.0.1:{_port}";

    public static async Task<OidcProvider> StartNewAsync()
    {
        string script = RepositoryFolder.Source("Clients", "JavaScript", "oidc-provider.mjs");
        ForeignProgram.Require(Program);
        ForeignProgram.Require(RepositoryFolder.Source("Clients", "JavaScript", "node_modules", "oidc-provider"));
        var provider = new OidcProvider();
        provider._process = Process.Start(new ProcessStartInfo(Program, [script, $"{provider._port}"])
        {
            RedirectStandardOutput = true, RedirectStandardError = true,
        })!;
        Task<string> errors = provider._process.StandardError.ReadToEndAsync();
        string? line = await provider._process.StandardOutput.ReadLineAsync();
        Assert.True(line == "listening", $"The provider says '{line}': {(line is null ? await errors : "")}");
        return provider;
    }

    /// <summary>Signs somebody in as a browser does, and takes the token of a client.</summary>
    public async Task<string> SignInAsync(string user, string client)
    {
        using var browser = new HttpClient();
        string done = $"{Issuer}/done";
        HttpResponseMessage page = await browser.GetAsync(
            $"{Issuer}/auth?client_id={client}&response_type=code&scope=openid&redirect_uri={Uri.EscapeDataString(done)}");
        page = await SubmitAsync(browser, page, new() { ["prompt"] = "login", ["login"] = user, ["password"] = "any" });
        page = await SubmitAsync(browser, page, new() { ["prompt"] = "consent" });
        string code = Code().Match(page.RequestMessage!.RequestUri!.Query).Groups[1].Value;
        HttpResponseMessage answer = await browser.PostAsync($"{Issuer}/token", new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["grant_type"] = "authorization_code",
            ["code"] = code,
            ["redirect_uri"] = done,
            ["client_id"] = client,
            ["client_secret"] = $"secret of {client} that is long enough for a signature",
        }));
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonElement.Parse(text).GetProperty("id_token").GetString()!;
    }

    /// <summary>From now on connections are taken, and nothing is answered.</summary>
    public void Freeze() => ProcessSignals.Send(_process!, ProcessSignals.Stop);

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process?.Dispose();
    }

    private static async Task<HttpResponseMessage> SubmitAsync(
        HttpClient browser, HttpResponseMessage page, Dictionary<string, string> fields)
    {
        string text = await page.Content.ReadAsStringAsync();
        Match form = Form().Match(text);
        Assert.True(form.Success, text);
        return await browser.PostAsync(form.Groups[1].Value, new FormUrlEncodedContent(fields));
    }

    [GeneratedRegex("<form[^>]* action=\"([^\"]+)\"")]
    private static partial Regex Form();

    [GeneratedRegex("[?&]code=([^&]+)")]
    private static partial Regex Code();
}
