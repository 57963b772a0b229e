using Cairn.Http.Bodies;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class GetObject
{
    private const int EarlyStartBytes = 128 << 10;

    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ObjectResult<ObjectReader> result = await call.Store.OpenAsync(
            call.BucketRef, call.Key, version, call.Cancellation);
        await using ObjectReader? reader = result.Value;
        if (!result.IsOk)
        {
            return result.Error.ToS3(reader?.Description);
        }

        S3Error? error = ObjectReading.Prepare(call, reader!.Description, reader.Parts, out ByteRange range)
            ?? await call.Memory.ReserveForDownloadAsync(call, range.Length);
        if (error is null)
        {
            await ReplicationStatus.WriteAsync(call, reader.Description);
            error = call.Header(ReplicaMark.ProbeHeader) is null ? null : await FindLossAsync(call, reader.Description);
        }

        if (range.Length > EarlyStartBytes)
        {
            StartEarly(reader, call.Response);
        }

        return error is null
            && !await reader.CopyToAsync(call.Response.BodyWriter, range.Offset, range.Length, call.Cancellation)
            ? S3Error.ClientDisconnected
            : error;
    }

    private static async Task<S3Error?> FindLossAsync(S3Call call, ObjectDescription version) =>
        (await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation)).Value is { } bucket
        && await call.Store.Lost.IsListedAsync(bucket, version, call.Cancellation)
            ? throw new DataUnavailableException("The version is listed as lost.")
            : null;

    // Kestrel copies every byte that is written before the response starts. Starting any earlier would rule out an error status.
    private static void StartEarly(ObjectReader reader, HttpResponse response) => reader.WhenStreaming(() => response.StartAsync());
}
