namespace Cairn.Objects.Sites;

/// <summary>Makes clients' writes wait for other sites, where the mode of replication asks for that.</summary>
public interface IWriteGuard
{
    /// <summary>Called before anything is changed.</summary>
    /// <param name="name">The version that the write depends on. The key is empty for a change of the bucket itself.</param>
    /// <param name="cancellationToken">Nothing has happened.</param>
    /// <returns>The sites that the write waits for; null: none. Or SiteQuorumLost.</returns>
    ValueTask<ObjectResult<IWriteVoters?>> AdmitAsync(SlotName name, CancellationToken cancellationToken);
}
