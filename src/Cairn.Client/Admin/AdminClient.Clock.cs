namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Confirms that the store's clock is right. Expiry that was held back after a long gap resumes on all nodes.</summary>
    /// <remarks>The confirmation is durable on return. After cancellation, it may or may not have been stored.</remarks>
    public async Task ConfirmClockAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(Request(HttpMethod.Post, AdminPaths.ClockConfirm), cancellationToken);
    }
}
