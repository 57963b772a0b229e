namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Returns whether the node confirms that the store has a write quorum without it. This needs no permission.</summary>
    public async Task<bool> CanStopAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await _http.SendUnsignedAsync("/minio/health/cluster?maintenance=true", cancellationToken);
        return response.IsSuccessStatusCode;
    }
}
