using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Unicode;
using Cairn.Primitives.Resources;
using Cairn.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Rest;

/// <summary>An authorised request to the REST API.</summary>
/// <param name="Http">Request and response.</param>
/// <param name="Tables">The operations.</param>
/// <param name="Caller">Who asks.</param>
/// <param name="Values">The decoded segments that stand for the placeholders of the route.</param>
internal sealed record RestCall(HttpContext Http, TableCalls Tables, Caller Caller, string[] Values)
{
    /// <summary>A document is held in memory. Larger loads come in several batches.</summary>
    private const int MaxBodyBytes = 16 << 20;

    /// <summary>For requests that need no key.</summary>
    private const int MaxOpenBodyBytes = 16 << 10;

    /// <summary>The items of a larger body are counted before it is parsed.</summary>
    private const int UncountedBytes = 256 << 10;

    /// <summary>Gets the request's document for the audit log; null where there is none.</summary>
    public Action<ReadOnlyMemory<byte>>? Record { get; init; }

    /// <summary>Where this caller's engine reaches the store by S3.</summary>
    public Uri? StoreAddress { get; init; }

    public CancellationToken Cancellation => Http.RequestAborted;

    /// <summary>The operation to which the caller was admitted.</summary>
    public Operation Operation { get; init; }

    public string? Query(string name) => Http.Request.Query[name];

    public bool Flag(string name) => Query(name)?.ToUpperInvariant() switch
    {
        null or "FALSE" or "0" => false,
        "" or "TRUE" or "1" => true,
        _ => throw TableException.Invalid($"The parameter {name} must be true or false."),
    };

    public async ValueTask<ReadOnlyMemory<byte>> ReadBodyAsync()
    {
        int limit = ReferenceEquals(Caller, Caller.Nobody) ? MaxOpenBodyBytes : MaxBodyBytes;
        long announced = Http.Request.ContentLength ?? 4096;
        byte[] bytes = new byte[Math.Min(announced, TableCalls.UnreservedBodyBytes) + 1];
        (int filled, bool isReserved) = (0, false);
        while (Math.Max(announced, filled) <= limit)
        {
            ConnectionSlot? connection = Http.Features.Get<ConnectionSlot>();
            connection?.IsWaitingForBody = true;
            int count = await Http.Request.Body.ReadAsync(bytes.AsMemory(filled), Cancellation);
            connection?.IsWaitingForBody = false;
            if (count == 0)
            {
                if (Caller.User?.BodyHash is { } signed && !SHA256.HashData(bytes.AsSpan(0, filled)).AsSpan().SequenceEqual(signed))
                {
                    throw TableException.Invalid("The body does not match the signed hash in x-amz-content-sha256.");
                }

                await Caller.ReadmitAsync(Operation, Cancellation);
                return bytes.AsMemory(0, filled);
            }

            filled += count;
            if (filled == bytes.Length)
            {
                // There is one reservation for the whole body. Requests that reserved in steps could each wait for the other.
                long expected = filled <= announced ? announced : limit;
                if (!isReserved && filled > TableCalls.UnreservedBodyBytes)
                {
                    await Tables.ReserveBodyAsync(Http, expected);
                    isReserved = true;
                }

                int size = (int)Math.Min(4L * filled, expected + 1);
                Array.Resize(ref bytes, size);
            }
        }

        throw new BadHttpRequestException(
            $"The body is larger than {limit >> 10} KiB. Send smaller batches.", StatusCodes.Status413PayloadTooLarge);
    }

    /// <summary>Reads the body as JSON, whatever its content type says. An empty body is an empty object.</summary>
    /// <param name="hasSecrets">Keeps the body out of the audit log and out of error messages.</param>
    public async ValueTask<T> ReadAsync<T>(bool hasSecrets = false)
        where T : new()
    {
        ReadOnlyMemory<byte> body = await ReadBodyAsync();
        body = body.Span.StartsWith("\uFEFF"u8) ? body[3..] : body;
        if (!hasSecrets)
        {
            Record?.Invoke(body);
        }

        try
        {
            return body.IsEmpty ? new T()
                : body.Length > UncountedBytes && CountItems(body.Span) > 2 * TableLimits.BatchRows
                    ? throw TableException.Invalid($"A list in a request can have at most {TableLimits.BatchRows} items.")
                : !Utf8.IsValid(body.Span) ? throw TableException.Invalid("The body is not UTF-8. Encode it as UTF-8.")
                : JsonSerializer.Deserialize<T>(body.Span, RestJson.Options) ?? throw TableException.Invalid("The body is null.");
        }
        catch (JsonException failure)
        {
            throw TableException.Invalid(RestJson.Explain<T>(failure, hasSecrets));
        }
    }

    public Task AnswerAsync<T>(T document, int status = StatusCodes.Status200OK) =>
        AnswerAsync(JsonSerializer.SerializeToUtf8Bytes(document, RestJson.Options), RestJson.ContentType, status);

    public async Task AnswerAsync(ReadOnlyMemory<byte> body, string contentType, int status)
    {
        HttpResponse response = Http.Response;
        response.StatusCode = status;
        if (status is not (StatusCodes.Status204NoContent or StatusCodes.Status304NotModified))
        {
            Begin(contentType, body.Length);
            await response.BodyWriter.WriteAsync(body, Cancellation);
        }
    }

    /// <summary>The items of the body's lists. Each becomes an object that is many times its size.</summary>
    private static int CountItems(ReadOnlySpan<byte> body)
    {
        int count = 0;
        for (Utf8JsonReader reader = new(body); reader.Read();)
        {
            count += reader.CurrentDepth == 2 && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Sets the headers of an answer. No browser or proxy may keep it or take it for a page.</summary>
    public void Begin(string contentType, long length)
    {
        HttpResponse response = Http.Response;
        response.ContentType = contentType;
        response.ContentLength = length;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
    }
}
