using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Encryption;
using Cairn.Objects.Jobs;
using Cairn.Objects.Passes;
using Cairn.S3.Settings;
using Cairn.Security.Keys;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Tells of the master keys and replaces them in objects. They are given to nodes as files, never through the API.</summary>
internal static class EncryptionOperations
{
    public static async Task<S3Error?> GetAsync(AdminCall call)
    {
        ObjectResult<UsedMasterKeys> used = await call.Services.Rotation.SettleAsync(call.Cancellation);
        ObjectResult<PassStatus> rotation = await call.Services.Store.Jobs.ReadRotationAsync(call.Cancellation);
        return !used.IsOk ? used.Error.ToS3()
            : rotation.Error is not (ObjectError.None or ObjectError.NoSuchDocument) ? rotation.Error.ToS3()
            : await call.AnswerAsync(
                EncryptionReports.Of(
                    await call.Services.Jobs.AskAsync(call.Cancellation), used.Value, rotation.Value, await FindDefaultsAsync(call)),
                AdminJson.Default.EncryptionStatus);
    }

    public static async Task<S3Error?> RotateAsync(AdminCall call)
    {
        string? from = call.Query("from");
        ObjectResult<PassStatus> present = await call.Services.Store.Jobs.ReadRotationAsync(call.Cancellation);
        if (present is not { IsOk: true, Value.Ended: null } && await FindObstacleAsync(call, from) is { } obstacle)
        {
            return S3Error.InvalidRequest.Because(obstacle);
        }

        // Once it has begun it ends, whether or not the client waits.
        ObjectResult<PassStatus> started = await call.Services.Rotation.StartAsync(from, CancellationToken.None);
        return started.Error switch
        {
            ObjectError.None => await call.AnswerAsync(
                EncryptionReports.Of(started.Value!), AdminJson.Default.RotationStatus, StatusCodes.Status202Accepted),
            ObjectError.UnknownMasterKey => S3Error.InvalidRequest.Because(
                $"Nothing has ever been encrypted with a master key named {from}."),
            _ => started.Error.ToS3(),
        };
    }

    /// <summary>The buckets by the master key that their default encryption names.</summary>
    private static async Task<ILookup<string, string>> FindDefaultsAsync(AdminCall call)
    {
        List<(string Key, string Bucket)> named = [];
        for (string? after = ""; after is not null;)
        {
            BucketPage page = (await call.Services.Store.ListBucketsAsync("", after, limit: 1000, call.Cancellation)).OrThrow();
            foreach (BucketDescription bucket in page.Buckets)
            {
                BucketSettings settings = (await call.Services.Store.GetBucketSettingsAsync(bucket, call.Cancellation)).OrThrow();
                if (BucketEncryption.Read(settings)?.MasterKey is { } key)
                {
                    named.Add((key, bucket.Name));
                }
            }

            after = page.Next;
        }

        return named.ToLookup(pair => pair.Key, pair => pair.Bucket, StringComparer.Ordinal);
    }

    // A node that lacks the new key could neither read what the others have changed nor do its share.
    private static async Task<string?> FindObstacleAsync(AdminCall call, string? from)
    {
        MasterKeyReport? own = call.Services.Store.MasterKeys?.GetReport();
        if (own?.Keys is not [var target, ..])
        {
            return null;
        }

        if (from == target.Name)
        {
            return $"New objects are still encrypted with the master key {from}. Put another key first in the master key file.";
        }

        NodeJobs? lacking = (await call.Services.Jobs.AskAsync(call.Cancellation))
            .FirstOrDefault(node => node.MasterKeys?.Keys.Contains(target) != true);
        return lacking is null ? null
            : $"Node {lacking.Node} is not responding or lacks the master key {target.Name}. "
                + "Make sure that all nodes are running and have the same key file.";
    }
}
