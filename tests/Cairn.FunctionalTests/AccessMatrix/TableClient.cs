using System.Net;
using System.Text.Json.Nodes;
using Cairn.FunctionalTests.Sites;
using Cairn.TablesApi.Rpc.Contract;
using Grpc.Core;
using Grpc.Net.Client;
using Npgsql;
using Xunit;
using static Cairn.FunctionalTests.Sites.TestSite;

namespace Cairn.FunctionalTests.AccessMatrix;

/// <summary>
/// Obtains the credentials of the tables' ports. Most methods return a function that uses the credential.
/// </summary>
internal sealed class TableClient(TestSite site) : IAsyncDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = site.At(Port.Tables) };
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(site.At(Port.Grpc));
    private readonly List<NpgsqlConnection> _connections = [];
    private readonly List<string> _firstRows = [];

    public async Task FillAsync(Login root)
    {
        foreach (string table in (string[])["facts", "facts", "facts", "facts", "streamed"])
        {
            Assert.NotNull(
                await SendAsync(root, "/v1/data", new { table, id = $"{Guid.NewGuid()}", payload = new { n = 1 } }));
        }
    }

    public Func<Task<bool>> Use(Login login) => async () => await SendAsync(login, "/v1/tables/facts") is not null;

    public async Task<Login> GetTokenAsync(Login key) =>
        new($"{(await SendAsync(key, "/v1/auth/token", new { api_key = key.Key }))!["access_token"]}");

    /// <summary>Returns vended credentials, and the path of a file that they can read.</summary>
    public async Task<(Login Login, string Path)> VendAsync(Login login)
    {
        JsonNode table = (await SendAsync(login, "/iceberg/v1/namespaces/default/tables/facts"))!;
        JsonNode config = table["config"]!;
        Login vended =
            new($"{config["s3.access-key-id"]}", $"{config["s3.secret-access-key"]}", $"{config["s3.session-token"]}");
        return (vended, $"{table["metadata-location"]}"["s3:/".Length..]);
    }

    public async Task<Func<Task<bool>>> OpenCursorAsync(Login login)
    {
        string cursor =
            $"{(await SendAsync(login, "/v1/query", new { sql = "SELECT id FROM facts", limit = 1 }))!["next_cursor"]}";
        return async () => await SendAsync(login, "/v1/query", new { cursor }) is not null;
    }

    public async Task<Func<Task<bool>>> ConnectAsync(Login login, bool hasCursor)
    {
        NpgsqlConnectionStringBuilder settings = new(
            "Pooling=false;Timeout=120;Command Timeout=120;GSS Encryption Mode=Disable;"
            + "Server Compatibility Mode=NoTypeLoading")
        {
            Host = "127.0.0.1", Port = site.At(Port.Postgres).Port, Database = "cairn", Username = login.Key,
            Password = login.Secret, Options = login.Token is null ? null : $"-c session_token={login.Token}",
        };
        NpgsqlConnection connection = new(settings.ConnectionString);
        _connections.Add(connection);
        await connection.OpenAsync(Token);
        if (hasCursor)
        {
            await using NpgsqlCommand declare =
                new("DECLARE held CURSOR WITH HOLD FOR SELECT id FROM facts", connection);
            await declare.ExecuteNonQueryAsync(Token);
        }

        return async () =>
        {
            try
            {
                await using NpgsqlCommand read =
                    hasCursor ? new("FETCH 1 FROM held", connection) : new("SELECT id FROM facts", connection);
                return await read.ExecuteScalarAsync(Token) is not null;
            }
            catch (NpgsqlException refusal) when (refusal.SqlState is null or ['2', '8', ..] or "42501" or "42P01")
            {
                return false;
            }
        };
    }

    /// <summary>Begins to write rows. The returned function writes the last row, so it can run only once.</summary>
    public async Task<Func<Task<bool>>> OpenStreamAsync(Login login)
    {
        Metadata headers = [.. login.TableHeaders.Select(header => new Metadata.Entry(header.Name, header.Value))];
        var stream = new MinIODBService.MinIODBServiceClient(_channel).StreamWrite(headers, cancellationToken: Token);
        _firstRows.Add(await WriteAsync());
        return async () =>
        {
            try
            {
                await WriteAsync();
                await stream.RequestStream.CompleteAsync();
                return (await stream.ResponseAsync).RecordsCount == 2;
            }
            catch (RpcException refusal)
                when (refusal.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied)
            {
                return false;
            }
        };

        async Task<string> WriteAsync()
        {
            DataRecord row = new() { Id = $"{Guid.NewGuid()}", Payload = new() };
            await stream.RequestStream.WriteAsync(new() { Table = "streamed", Records = { row } }, Token);
            return row.Id;
        }
    }

    /// <summary>Waits for the first row of each stream, which proves that the stream has signed in.</summary>
    public Task AwaitStreamsAsync(Login root)
    {
        string sql = $"SELECT id FROM streamed WHERE id IN ('{string.Join("','", _firstRows)}')";
        return AwaitAsync(async () =>
            $"{await SendAsync(root, "/v1/query", new { sql })}" is var rows && _firstRows.All(rows.Contains));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_connections.Select(connection => connection.DisposeAsync().AsTask()));
        _channel.Dispose();
        _http.Dispose();
    }

    /// <summary>Returns null if the request is refused.</summary>
    private async Task<JsonNode?> SendAsync(Login login, string path, object? body = null)
    {
        using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, path);
        request.Content = body is null ? null : JsonContent.Create(body);
        request.Headers.ConnectionClose = true;
        request.Headers.Add("X-Iceberg-Access-Delegation", "vended-credentials");
        Array.ForEach(login.TableHeaders, header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
        using HttpResponseMessage response = await _http.SendAsync(request, Token);
        string text = await response.Content.ReadAsStringAsync(Token);
        Assert.True(response.StatusCode <= HttpStatusCode.Gone, text);
        return response.IsSuccessStatusCode ? JsonNode.Parse(text) : null;
    }
}
