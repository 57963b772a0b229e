using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cairn.Cli.Sql;

/// <summary>The REST API of tables, as far as the command line needs it. A refusal is a TablesException.</summary>
internal sealed class TablesClient : IDisposable
{
    private readonly HttpClient _http;

    public TablesClient(Uri endpoint, string? key, bool acceptsAnyCertificate)
    {
        // A redirect would carry the key to another host.
        HttpClientHandler handler = new()
        {
            AllowAutoRedirect = false,
            ServerCertificateCustomValidationCallback =
                acceptsAnyCertificate ? HttpClientHandler.DangerousAcceptAnyServerCertificateValidator : null,
        };
        _http = new HttpClient(handler) { BaseAddress = new Uri(endpoint, "/v1/"), Timeout = Timeout.InfiniteTimeSpan };
        if (!string.IsNullOrWhiteSpace(key))
        {
            _http.DefaultRequestHeaders.TryAddWithoutValidation("X-API-Key", key.Trim());
        }
    }

    public async Task<JsonElement> GetAsync(string path, CancellationToken cancellationToken) =>
        await ReadAsync(await SendAsync(new(HttpMethod.Get, path), null, cancellationToken));

    /// <summary>The first page of a result.</summary>
    public async Task<JsonElement> QueryAsync(string sql, int limit, CancellationToken cancellationToken) =>
        await ReadAsync(await SendAsync(Query(new() { ["sql"] = sql, ["limit"] = limit }), sql, cancellationToken));

    /// <summary>A whole result. The caller disposes of it.</summary>
    public Task<HttpResponseMessage> ExportAsync(string sql, string format, CancellationToken cancellationToken) =>
        SendAsync(Query(new() { ["sql"] = sql, ["format"] = format }), sql, cancellationToken);

    public async Task<JsonElement> LoadAsync(string table, string query, Stream file)
    {
        HttpRequestMessage request = new(HttpMethod.Post, $"tables/{Uri.EscapeDataString(table)}/load?{query}")
        {
            Content = new StreamContent(file, 1 << 20),
        };
        // A wrong key or option is refused before the file is sent.
        request.Headers.ExpectContinue = true;
        return await ReadAsync(await SendAsync(request, null, CancellationToken.None));
    }

    public void Dispose() => _http.Dispose();

    private static HttpRequestMessage Query(JsonObject body) =>
        new(HttpMethod.Post, "query") { Content = new StringContent(body.ToJsonString()) };

    private static async Task<JsonElement> ReadAsync(HttpResponseMessage answer)
    {
        using (answer)
        {
            try
            {
                return JsonElement.Parse(await answer.Content.ReadAsByteArrayAsync());
            }
            catch (JsonException)
            {
                throw new TablesException(
                    $"The response ({(int)answer.StatusCode}) is not from the tables API. Use its REST port (default: 8081).");
            }
        }
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, string? sql, CancellationToken cancellationToken)
    {
        HttpResponseMessage answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (answer.IsSuccessStatusCode)
        {
            return answer;
        }

        JsonElement failure = await ReadAsync(answer);
        bool isOurs = failure.ValueKind == JsonValueKind.Object && failure.TryGetProperty("error", out _);
        throw new TablesException(isOurs ? failure.GetProperty("error").ToString() : $"The server returned {(int)answer.StatusCode}.")
        {
            NeedsKey = answer.StatusCode == HttpStatusCode.Unauthorized,
            Place = isOurs && failure.TryGetProperty("position", out JsonElement given) && given.TryGetInt32(out int place)
                && place <= sql?.Length
                ? (sql[..place], sql[place..])
                : null,
        };
    }
}
