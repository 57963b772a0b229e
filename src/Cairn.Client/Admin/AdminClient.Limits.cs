using System.Text.Json;

namespace Cairn.Client.Admin;

/// <summary>The limits of accounts and access keys.</summary>
public sealed partial class AdminClient
{
    /// <summary>Lists the accounts and access keys that have limits. A tenant sees only its own.</summary>
    public Task<LimitReport[]> ListLimitsAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, AdminPaths.Limits), IdentityJson.Default.LimitReportArray, cancellationToken);

    /// <summary>Changes limits. On return, they are durable and apply to new requests on all nodes.</summary>
    /// <param name="limits">The account or the key, and the limits to change.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    public Task SetLimitsAsync(LimitRequest limits, CancellationToken cancellationToken) => SendAloneAsync(
        Request(HttpMethod.Post, AdminPaths.Limits, JsonSerializer.SerializeToUtf8Bytes(limits, IdentityJson.Default.LimitRequest)),
        cancellationToken);
}
