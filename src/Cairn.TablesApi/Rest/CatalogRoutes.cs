using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Http.Tables;
using Cairn.Tables;
using Cairn.Tables.IcebergRest;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Cairn.TablesApi.Rest;

/// <summary>Iceberg's REST catalog: its tokens, and the way to the catalog itself.</summary>
internal static class CatalogRoutes
{
    public static Route Forward(string method, string path, Operation operation) =>
        new(method, path, operation, "", call => ForwardAsync(call, path));

    /// <summary>OAuth 2: client credentials, and the exchange by which Iceberg's clients renew a token.</summary>
    public static async Task IssueTokenAsync(RestCall call)
    {
        var form = QueryHelpers.ParseQuery(Encoding.UTF8.GetString((await call.ReadBodyAsync()).Span));
        Gate gate = call.Tables.Gate;
        try
        {
            Answers.Token? token = (string?)form.GetValueOrDefault("grant_type") switch
            {
                "client_credentials" => gate.Tokens.Issue(
                    SignIn(gate, call.Http.Request, form.GetValueOrDefault("client_id"), form.GetValueOrDefault("client_secret"))),
                "urn:ietf:params:oauth:grant-type:token-exchange" =>
                    await gate.Tokens.RenewAsync(form.GetValueOrDefault("subject_token"), call.Cancellation),
                _ => null,
            };
            await (token is null
                ? call.AnswerAsync(
                    new Answers.OAuthFailure("unsupported_grant_type", "Use client_credentials."), StatusCodes.Status400BadRequest)
                : call.AnswerAsync(
                    new Answers.OAuthToken(token.AccessToken, token.ExpiresIn, "bearer", "urn:ietf:params:oauth:token-type:access_token")));
        }
        catch (NotSignedInException failure)
        {
            await call.AnswerAsync(new Answers.OAuthFailure("invalid_client", failure.Message), StatusCodes.Status401Unauthorized);
        }
    }

    public static Answers.CatalogFailure Render(Refusal refusal) => new(new(
        refusal.Message,
        refusal.Status switch
        {
            401 => "NotAuthorizedException",
            403 => "ForbiddenException",
            429 or 503 => "ServiceUnavailableException",
            < 500 => "BadRequestException",
            _ => "ServiceFailureException",
        },
        refusal.Status));

    private static Caller SignIn(Gate gate, HttpRequest request, string? id, string? secret)
    {
        string header = request.Headers.Authorization.ToString();
        byte[] bytes = new byte[header.Length];
        return header.StartsWith("Basic ", StringComparison.Ordinal) && Convert.TryFromBase64String(header[6..], bytes, out int length)
            && Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is [string user, string password]
            ? gate.SignIn(WebUtility.UrlDecode(user), WebUtility.UrlDecode(password))
            : gate.SignIn(id, secret);
    }

    /// <summary>Writers may make a table, so a commit that does may hold anything.</summary>
    private static bool ChangesMoreThanRows(ReadOnlyMemory<byte> body)
    {
        try
        {
            JsonNode? commit = JsonNode.Parse(body.Span);
            return commit?["requirements"]?.AsArray().Any(requirement => (string?)requirement?["type"] == "assert-create") != true
                && commit?["updates"]?.AsArray().Any(update => (string?)update?["action"] is not
                    ("add-snapshot" or "set-snapshot-ref" or "set-properties" or "set-statistics" or "set-partition-statistics")) == true;
        }
        catch (Exception failure) when (JsonText.IsMalformed(failure))
        {
            return !body.IsEmpty;
        }
    }

    private static async Task ForwardAsync(RestCall call, string pattern)
    {
        Queue<string> values = new(call.Values);
        string[] path =
            pattern == "{path}" ? call.Values : [.. pattern.Split('/').Select(step => step[0] == '{' ? values.Dequeue() : step)];
        HttpRequest request = call.Http.Request;
        ReadOnlyMemory<byte> body = await call.ReadBodyAsync();
        if (!call.Caller.May(TableRight.Manage) && path is [_, _, "tables", _] && ChangesMoreThanRows(body))
        {
            throw new TableException(
                TableError.Forbidden, "To change columns or remove snapshots, use a key that has permission to manage tables.");
        }

        CatalogAnswer answer = await call.Tables.Service.Iceberg.AnswerAsync(
            new CatalogRequest(
                request.Method,
                path,
                request.Query.ToDictionary(parameter => parameter.Key, parameter => parameter.Value.ToString()),
                body,
                call.StoreAddress?.GetLeftPart(UriPartial.Authority) is { } address ? address + "/" : null),
            call.Cancellation);
        await call.AnswerAsync(answer.Body, RestJson.ContentType, answer.Status);
    }
}
