namespace Cairn.Objects.Replicas;

/// <summary>Makes clients' writes wait for other sites, where the mode of replication asks for that.</summary>
public interface IWriteGuard
{
    /// <summary>Called before anything is changed.</summary>
    /// <param name="name">The version that the write depends on. The key is empty for a change of the bucket itself.</param>
    /// <param name="cancellationToken">Nothing has happened.</param>
    /// <returns>What confirms the write afterwards; null: nothing has to. Or SiteQuorumLost.</returns>
    ValueTask<ObjectResult<WriteConfirmation?>> AdmitAsync(SlotName name, CancellationToken cancellationToken);
}
