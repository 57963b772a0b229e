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

        Download download = new(call);
        ObjectResult<ObjectReader> result = await call.Store.OpenAsync(
            call.BucketRef, call.Key, version, download.SelectAsync, call.Cancellation);
        await using ObjectReader? reader = result.Value;
        if (!result.IsOk)
        {
            download.Reset();
            return result.Error.ToS3(reader?.Description);
        }

        if (download.Error is { } error)
        {
            return error;
        }

        await ReplicationStatus.WriteAsync(call, reader!.Description);
        if (call.Header(ReplicaMark.ProbeHeader) is not null)
        {
            await ThrowIfLostAsync(call, reader.Description);
        }

        if (download.Range.Length > EarlyStartBytes)
        {
            StartEarly(reader, call.Response);
        }

        return await download.SendAsync(reader);
    }

    private static async Task ThrowIfLostAsync(S3Call call, ObjectDescription version)
    {
        if ((await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation)).Value is { } bucket
            && await call.Store.Lost.IsListedAsync(bucket, version, call.Cancellation))
        {
            throw new DataUnavailableException("The version is listed as lost.");
        }
    }

    // Kestrel copies every byte that is written before the response starts. Starting any earlier would rule out an error status.
    private static void StartEarly(ObjectReader reader, HttpResponse response) => reader.WhenStreaming(() => response.StartAsync());
}
