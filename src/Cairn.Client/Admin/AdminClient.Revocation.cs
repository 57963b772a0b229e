using System.Net;
using Cairn.Client.S3;

namespace Cairn.Client.Admin;

/// <summary>Takes access away, and reports the effect.</summary>
public sealed partial class AdminClient
{
    /// <summary>Receives the effect of each change that can take access away, before the method returns.</summary>
    /// <remarks>
    /// If this is set, a change also fails if its name matches nobody, such as detaching a policy that is not attached.
    /// A server of an earlier release makes the change, but sends no report.
    /// </remarks>
    public Action<RevocationReport>? Reported { get; init; }

    /// <summary>Whether a change was sent that asks for a report. Changes that cannot take access away have none.</summary>
    public bool HasAskedForReport { get; private set; }

    /// <summary>Ends everything that stems from a user, access key or role, in one change.</summary>
    public Task<RevocationReport> RevokeAsync(RevocationRequest leak, CancellationToken cancellationToken) => SendAsync(
        Request(AdminPaths.Revoke, leak, IdentityJson.Default.RevocationRequest),
        IdentityJson.Default.RevocationReport,
        cancellationToken);

    /// <summary>Lists the ways in which anonymous users can reach a bucket. Requires s3:GetBucketPolicy.</summary>
    public Task<AccessEntry[]> ListPublicAccessAsync(string bucket, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.PublicAccess).With("bucket", bucket),
        IdentityJson.Default.AccessEntryArray,
        cancellationToken);

    private async Task SendReportedAsync(S3Request request, CancellationToken cancellationToken)
    {
        HasAskedForReport = Reported is not null;
        using HttpResponseMessage response =
            await SendAsync(Reported is null ? request : request.With("report", "true"), cancellationToken);
        if (Reported is not null && response.StatusCode == HttpStatusCode.OK)
        {
            Reported(await ReadAsync(response, IdentityJson.Default.RevocationReport, cancellationToken));
        }
    }
}
