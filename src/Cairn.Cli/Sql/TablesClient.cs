using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.S3;
using Cairn.Primitives.SigV4;

namespace Cairn.Cli.Sql;

/// <summary>The REST API of tables, as far as the command line needs it. A refusal is a TablesException.</summary>
internal sealed class TablesClient : IDisposable
{
    private readonly HttpClient _http;
    private readonly S3ClientOptions _options;

    /// <param name="options">The endpoint. If the options have an access key, requests are signed with it.</param>
    /// <param name="key">The API key, or null.</param>
    public TablesClient(S3ClientOptions options, string? key)
    {
        _options = options;

        // A query is silent for as long as the server allows it to run, so no stall timeout applies.
        _http = new HttpClient(ServerConnections.CreateHandler(options))
        {
            BaseAddress = new Uri(options.Endpoint, "/v1/"),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        if (!string.IsNullOrWhiteSpace(key))
        {
            _http.DefaultRequestHeaders.TryAddWithoutValidation("X-API-Key", key.Trim());
        }
    }

    public bool HasKey => _http.DefaultRequestHeaders.Contains("X-API-Key");

    public async Task<JsonElement> GetAsync(string path, CancellationToken cancellationToken) =>
        await ReadAsync(await SendAsync(new(HttpMethod.Get, path), null, cancellationToken));

    public async Task<JsonElement> CallAsync(HttpMethod method, string path, JsonObject? body = null)
    {
        using HttpRequestMessage request = new(method, path);
        request.Content = body is null ? null : new StringContent(body.ToJsonString());
        return await ReadAsync(await SendAsync(request, null, CancellationToken.None));
    }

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

    /// <summary>Signs a request, so that the secret key is never sent. A file is not hashed, because it may be a pipe.</summary>
    private async Task SignAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string hash = "UNSIGNED-PAYLOAD";
        if (request.Content is StringContent text)
        {
            hash = Convert.ToHexStringLower(SHA256.HashData(await text.ReadAsByteArrayAsync(cancellationToken)));
        }

        Uri target = new(_http.BaseAddress!, request.RequestUri!);
        DateTimeOffset now = _options.Time.GetUtcNow();
        KeyValuePair<string, string>[] headers =
            [new("host", target.Authority), new("x-amz-content-sha256", hash), new("x-amz-date", SigV4Time.Format(now))];
        if (_options.SessionToken is { } token)
        {
            headers = [.. headers, new("x-amz-security-token", token)];
        }

        SignedRequest signed = new SigV4Signer(_options.AccessKey, _options.SecretKey, _options.Region, "s3tables").Sign(
            new SignableRequest
            {
                Method = request.Method.Method,
                Path = target.AbsolutePath,
                Query = target.Query.TrimStart('?'),
                Headers = headers,
                PayloadHash = hash,
            },
            now);
        foreach ((string name, string value) in headers.Append(new("Authorization", signed.Authorization)))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, string? sql, CancellationToken cancellationToken)
    {
        if (_options.AccessKey.Length > 0)
        {
            await SignAsync(request, cancellationToken);
        }

        HttpResponseMessage answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if (answer.IsSuccessStatusCode)
        {
            return answer;
        }

        JsonElement failure = await ReadAsync(answer);
        bool isOurs = failure.ValueKind == JsonValueKind.Object && failure.TryGetProperty("error", out _);
        throw new TablesException(isOurs ? failure.GetProperty("error").ToString() : $"The server returned {(int)answer.StatusCode}.")
        {
            Status = answer.StatusCode,
            Place = isOurs && failure.TryGetProperty("position", out JsonElement given) && given.TryGetInt32(out int place)
                && place <= sql?.Length
                ? (sql[..place], sql[place..])
                : null,
        };
    }
}
