namespace Cairn.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>Lists a page of the versions that cannot be read. The position of the first page is empty.</summary>
    public Task<LostReport> ListLostAsync(string from, CancellationToken cancellationToken) => SendAsync(
        Request(HttpMethod.Get, AdminPaths.Lost).With("from", from), AdminJson.Default.LostReport, cancellationToken);

    /// <summary>
    /// Deletes a version that cannot be read. Unless forced, this fails while one of its drives is absent.
    /// </summary>
    public Task GiveUpLostAsync(string id, bool isForced, CancellationToken cancellationToken) =>
        ResolveLostAsync(AdminPaths.LostGiveUp, id, isForced, cancellationToken);

    /// <summary>Like <see cref="GiveUpLostAsync"/>, but returns the key to its last readable state.</summary>
    public Task RevertLostAsync(string id, bool isForced, CancellationToken cancellationToken) =>
        ResolveLostAsync(AdminPaths.LostRevert, id, isForced, cancellationToken);

    private async Task ResolveLostAsync(string path, string id, bool isForced, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            Request(HttpMethod.Post, path).With("id", id).With("force", isForced ? "true" : "false"),
            cancellationToken);
    }
}
