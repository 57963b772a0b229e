using System.Text;
using System.Text.Json;
using Cairn.Client.Admin.Sites;
using Cairn.Client.S3;

namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Whether this store is a site, and how the federation stands.</summary>
    public Task<FederationStatus> GetFederationAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, SitePaths.Status), SiteReportJson.Default.FederationStatus, cancellationToken);

    public Task<SiteList> ListSitesAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, SitePaths.Nodes), SiteReportJson.Default.SiteList, cancellationToken);

    public Task<ReplicationReport> GetReplicationAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, SitePaths.Replication), SiteReportJson.Default.ReplicationReport, cancellationToken);

    /// <param name="bucket">Empty: of all buckets of the caller's account.</param>
    /// <param name="from">The Next of the last page; empty for the first one.</param>
    /// <param name="cancellationToken">There is no page.</param>
    public Task<ConflictList> ListConflictsAsync(string bucket, string from, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, SitePaths.Conflicts).With("bucket", bucket).With("from", from),
        SiteReportJson.Default.ConflictList,
        cancellationToken);

    /// <summary>Copies the bytes of an entry of the conflict log.</summary>
    public async Task ReadConflictAsync(string bucket, string key, string id, Stream target, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Get, SitePaths.ConflictsContent).With("bucket", bucket).With("key", key).With("id", id), cancellationToken);
        await response.Content.CopyToAsync(target, cancellationToken);
    }

    /// <summary>Writes an entry of the conflict log as its object; or, where <paramref name="target"/> is not empty, as that key.</summary>
    public Task RestoreConflictAsync(string bucket, string key, string id, string target, CancellationToken cancellationToken) =>
        OrderAsync(
        Request(HttpMethod.Post, SitePaths.ConflictsRestore).With("bucket", bucket).With("key", key).With("id", id).With("as", target),
        cancellationToken);

    /// <summary>Removes an entry from this site's conflict log.</summary>
    public Task DropConflictAsync(string bucket, string key, string id, CancellationToken cancellationToken) => OrderAsync(
        Request(HttpMethod.Delete, SitePaths.Conflicts).With("bucket", bucket).With("key", key).With("id", id), cancellationToken);

    /// <summary>The rules of a bucket; with an empty name those of the federation.</summary>
    public Task<JsonElement> GetSiteRulesAsync(string bucket, CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Get, SitePaths.Rules).With("bucket", bucket), SiteReportJson.Default.JsonElement, cancellationToken);

    /// <summary>Replaces them.</summary>
    public Task SetSiteRulesAsync(string bucket, string json, CancellationToken cancellationToken) =>
        OrderAsync(Request(HttpMethod.Put, SitePaths.Rules, Encoding.UTF8.GetBytes(json)).With("bucket", bucket), cancellationToken);

    public Task<RepairReceipt> RepairSitesAsync(CancellationToken cancellationToken) =>
        SendAsync(Request(HttpMethod.Post, SitePaths.Repair), SiteReportJson.Default.RepairReceipt, cancellationToken);

    /// <summary>
    /// Makes this site's version of clashing names replace that of the other sites. Only root may do so.
    /// </summary>
    /// <param name="names">
    /// Names from <see cref="FederationStatus.Clashes"/>. Any other name fails the whole call.
    /// </param>
    /// <param name="cancellationToken">After cancellation, some of the clashes may have ended.</param>
    /// <returns>The names that were kept, which include the clashing keys of the chosen users.</returns>
    public Task<ClashList> KeepSiteNamesAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(new ClashList(names), SiteReportJson.Default.ClashList);
        return SendAsync(
            Request(HttpMethod.Post, SitePaths.Keep, body), SiteReportJson.Default.ClashList, cancellationToken);
    }

    /// <summary>Removes another site for good, by its name or id.</summary>
    public Task RemoveSiteAsync(string site, CancellationToken cancellationToken) =>
        OrderAsync(Request(HttpMethod.Delete, SitePaths.Nodes).With("site", site), cancellationToken);

    /// <summary>Lets lifecycle go on without another site, until the sites have caught up with it.</summary>
    public Task ExcuseSiteAsync(string site, CancellationToken cancellationToken) =>
        OrderAsync(Request(HttpMethod.Post, SitePaths.Excuse).With("site", site), cancellationToken);

    /// <summary>Takes the site that is asked out of its federation for good.</summary>
    public Task LeaveFederationAsync(CancellationToken cancellationToken) =>
        OrderAsync(Request(HttpMethod.Post, SitePaths.Leave), cancellationToken);

    private async Task OrderAsync(S3Request request, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
    }
}
