using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using k8s.Autorest;

namespace Cairn.Operator.Resources;

/// <summary>Interprets the failures of requests to the API server.</summary>
internal static class ApiCalls
{
    /// <summary>Returns null if the object does not exist.</summary>
    public static async Task<T?> OrNullAsync<T>(this Task<T> call)
        where T : class
    {
        try
        {
            return await call;
        }
        catch (HttpOperationException failure) when (failure.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    public static bool IsConflict(Exception failure) => failure is HttpOperationException { Response.StatusCode: HttpStatusCode.Conflict };

    public static bool IsForbidden(Exception failure) =>
        failure is HttpOperationException { Response.StatusCode: HttpStatusCode.Forbidden };

    /// <summary>Describes a failure for a condition or the log.</summary>
    public static string Describe(Exception failure)
    {
        try
        {
            return failure switch
            {
                HttpOperationException { Response.Content: ['{', ..] body } => $"Kubernetes API: {JsonNode.Parse(body)!["message"]}",
                HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } => failure.GetBaseException().Message,
                OperationCanceledException => "A request timed out.",
                _ => failure.Message,
            };
        }
        catch (JsonException)
        {
            return failure.Message;
        }
    }
}
