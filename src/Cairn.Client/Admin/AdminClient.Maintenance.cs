using System.Net;

namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Returns whether the node confirms that the store has a write quorum without it. This needs no permission.</summary>
    public async Task<bool> CanStopAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await _http.SendUnsignedAsync("/minio/health/cluster?maintenance=true", cancellationToken);
        return response.IsSuccessStatusCode;
    }

    /// <summary>Asks the safety model whether a node can be restarted now. This changes nothing.</summary>
    /// <returns>Null if the model cannot know, because a node runs an older release.</returns>
    public async Task<RestartReport?> FindVerifiedRestartTurnAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await GetRestartTurnAsync(cancellationToken) is { IsVerified: true } report ? report : null;
        }
        catch (AdminException unknown) when (unknown.Status is HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }
}
