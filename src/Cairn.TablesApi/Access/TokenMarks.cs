using Cairn.Primitives.Clocks;
using Cairn.Tables.Storage;

namespace Cairn.TablesApi.Access;

/// <summary>Revoked sessions and used refresh tokens, as empty objects in the store, where all nodes see them.</summary>
internal sealed class TokenMarks(ITableStore store, TimeProvider time)
{
    private const string Revoked = "_cairn/auth/revoked/";
    private const string Used = "_cairn/auth/used/";

    /// <summary>Each new mark removes up to this many old ones, so their number follows the use of the last days.</summary>
    private const int MaxRemoved = 4;

    /// <summary>A day more than any token lives, for clocks that differ.</summary>
    private static readonly TimeSpan Life = Tokens.RefreshLife + TimeSpan.FromDays(1);

    public async Task<bool> IsRevokedAsync(string session, CancellationToken cancellationToken) =>
        await store.ReadAsync(Revoked + session, cancellationToken) is not null;

    public Task RevokeAsync(string session, CancellationToken cancellationToken) => TryMarkAsync(Revoked, session, cancellationToken);

    /// <returns>False if the token was used before.</returns>
    public Task<bool> TryUseAsync(string tokenId, CancellationToken cancellationToken) => TryMarkAsync(Used, tokenId, cancellationToken);

    private async Task<bool> TryMarkAsync(string folder, string id, CancellationToken cancellationToken)
    {
        // Ids are random, so the page behind this one is a random sample.
        StorePage page = await store.ListAsync(folder, folder + id[0], cancellationToken);
        foreach (ListedObject old in page.Objects.Where(mark => time.GetExpiryTime() - mark.Modified > Life).Take(MaxRemoved))
        {
            await store.DeleteAsync(old.Key, cancellationToken);
        }

        return await store.PutAsync(folder + id, ReadOnlyMemory<byte>.Empty, PutCondition.Absent, cancellationToken) is not null;
    }
}
