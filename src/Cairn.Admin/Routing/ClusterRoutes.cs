using Cairn.Admin.Calls;
using Cairn.Admin.Sites;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Admin.Routing;

/// <summary>The paths below /api/cluster of a site. Where a bucket is called api they are its keys, as they were before.</summary>
public sealed class ClusterRoutes(HostStyle hosts, AdminServices services, ApiParts parts)
{
    private readonly AdminEndpoint _admin = new(
        hosts, services, AdminTable.Protocol with { Roots = [SiteTable.ClusterRoot], Operations = SiteTable.OfCluster });

    private readonly MetricsEndpoint _monitors = new(hosts, services, parts.Credentials, parts.AreMetricsOpen || parts.IsSiteStatusOpen)
    {
        Find = SiteTable.FindForMonitors,
    };

    public bool Matches(HttpContext context) => _admin.Matches(context);

    /// <returns>Null: the request is for S3.</returns>
    public async ValueTask<IRequestEndpoint?> ChooseAsync(HttpContext context)
    {
        string path = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0];
        return (await services.Store.GetBucketAsync("api", context.RequestAborted)).Error != ObjectError.NoSuchBucket ? null
            : HttpMethods.IsGet(context.Request.Method) && SiteTable.FindForMonitors(path) is not null ? _monitors
            : _admin;
    }
}
