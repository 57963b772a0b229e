using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Contracts;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Rest;

/// <summary>The routes for single rows and batches.</summary>
internal static class RowRoutes
{
    public static Task<Answers.Written> WriteAsync(RestCall call, Requests.Write request)
    {
        if (request.Data is not null && (IsGiven(request.Id) || IsGiven(request.Timestamp) || IsGiven(request.Payload)))
        {
            throw TableException.Invalid("Put id, timestamp and payload either inside data or at the top level, not both.");
        }

        ProducerBatch? producer = RowCalls.ReadProducer(call.Http.Request.Headers);
        return call.Tables.Rows.WriteAsync(new(request.Table, call.Caller), Read(request.Data ?? request), producer, call.Cancellation);
    }

    public static async Task WriteBatchAsync(RestCall call)
    {
        Requests.WriteBatch request = await call.ReadAsync<Requests.WriteBatch>();
        Answers.BatchWritten written = await call.Tables.Rows.WriteAsync(
            new(request.Table, call.Caller), request.Records ?? [], Read, RowCalls.ReadProducer(call.Http.Request.Headers),
            firstIndex: 0, call.Cancellation);
        await (written.RecordsCount > 0
            ? call.AnswerAsync(written)
            : call.AnswerAsync(
                new Answers.Failure($"No record was written; {written.Errors[0]}", Errors: written.Errors),
                    StatusCodes.Status400BadRequest));
    }

    public static async Task GetAsync(RestCall call)
    {
        call.Caller.Demand(TableAction.Read, call.Values[0]);
        await call.AnswerAsync(
            await call.Tables.Service.Changes.FindAsync(call.Values[0], call.Values[1], call.Cancellation)
                ?? throw new TableException(TableError.NotFound, $"The table {call.Values[0]} has no row with the id {call.Values[1]}."),
            RestJson.ContentType,
            StatusCodes.Status200OK);
    }

    public static Task<Answers.Done> UpdateAsync(RestCall call, Requests.Update request)
    {
        RowInput row = Read(request);
        if (call.Values is [string table, string id])
        {
            (request.Table, row) = (request.Table ?? table) == table && (row.Id ?? id) == id
                ? (table, row with { Id = id })
                : throw TableException.Invalid("The table or id in the body does not match the path.");
        }

        return call.Tables.Rows.UpdateAsync(request.Table, row, request.Partial, call.Caller, call.Cancellation);
    }

    private static bool IsGiven(JsonElement value) => value.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    private static RowInput Read(Requests.Row? row)
    {
        if (row?.Payload.ValueKind != JsonValueKind.Object)
        {
            throw TableException.Invalid("""A record needs a payload that is an object, such as {"payload": {"celsius": 21.5}}.""");
        }

        DateTimeOffset? timestamp = ReadText(row.Timestamp, "timestamp") is not { Length: > 0 } text ? null
            : TimeText.TryParse(text, out DateTimeOffset time) ? time
            : throw TableException.Invalid("The timestamp is not valid. Use a format like 2024-01-18T10:30:00Z.");
        return new RowInput(ReadText(row.Id, "id"), timestamp, JsonMarshal.GetRawUtf8Value(row.Payload).ToArray());
    }

    private static string? ReadText(JsonElement value, string field)
    {
        try
        {
            return IsGiven(value) ? value.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            throw TableException.Invalid($"The {field} must be a JSON string.");
        }
    }
}
