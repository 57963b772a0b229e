using System.Text.Json;

namespace Cairn.Client.Admin;

/// <summary>The targets of replication rules.</summary>
public sealed partial class AdminClient
{
    public Task<RemoteTargetReport[]> ListRemoteTargetsAsync(CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.RemoteTargets), AdminJson.Default.RemoteTargetReportArray, cancellationToken);

    /// <summary>Gives a bucket a target. One with the same address keeps its ARN and its place in the change log.</summary>
    public Task<RemoteTargetReport> SetRemoteTargetAsync(string bucket, RemoteTargetRequest target, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(target, AdminJson.Default.RemoteTargetRequest);
        return SendAsync(
            Request(HttpMethod.Put, AdminPaths.RemoteTargets, body).With("bucket", bucket),
            AdminJson.Default.RemoteTargetReport,
            cancellationToken);
    }

    /// <summary>Forgets a target that no rule names. Its objects stay.</summary>
    public async Task RemoveRemoteTargetAsync(string arn, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Delete, AdminPaths.RemoteTargets).With("arn", arn), cancellationToken);
    }

    /// <summary>Has all objects that the rules choose compared with the target, and sent where they differ.</summary>
    public async Task ResyncRemoteTargetAsync(string arn, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Post, AdminPaths.RemoteResync).With("arn", arn), cancellationToken);
    }

    /// <summary>Starts a resync that also replaces or deletes the target's newer copies, which may be the only ones.</summary>
    public async Task OverwriteRemoteTargetAsync(string arn, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Post, AdminPaths.RemoteResync).With("arn", arn).With("overwrite", "true"), cancellationToken);
    }
}
