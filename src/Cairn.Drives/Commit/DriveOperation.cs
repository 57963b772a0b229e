using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>A change that is queued for the committer.</summary>
internal abstract class DriveOperation
{
    /// <summary>The size of the operation in bytes, used to limit the queue.</summary>
    public virtual int SizeBytes => 256;

    /// <summary>
    /// Whether the operation needs free space and is therefore refused on a full drive. False for operations that free
    /// space or are needed to free it.
    /// </summary>
    public virtual bool NeedsRoom => false;

    /// <summary>False for bookkeeping that must not make an idle drive look busy.</summary>
    public virtual bool IsCounted => true;

    /// <summary>How long the operation may wait for others to share its sync.</summary>
    public virtual Urgency Urgency =>
        Register is { Space: RegisterSpace.Documents or RegisterSpace.Changes } ? Urgency.Soon : Urgency.Now;

    /// <summary>True if background work awaits the response. A delay would then leave an idle device unused.</summary>
    public bool IsOfBackgroundWork { get; set; }

    /// <summary>
    /// The register that the operation will read, if known in advance. It is preloaded with those of other operations.
    /// </summary>
    public virtual RegisterKey? Register => null;

    /// <summary>The key in Shards that the operation will read, which is preloaded in the same way.</summary>
    public virtual byte[]? ShardKey => null;

    /// <summary>
    /// Decides the outcome and adds changes to the batch. The response is held back until the batch is durable.
    /// </summary>
    /// <exception cref="Os.DriveIoException">Nothing is changed; the operation fails alone.</exception>
    public abstract ValueTask EvaluateAsync(BatchScope scope);

    /// <summary>Responds with the decided outcome. It is called once the batch is durable.</summary>
    public abstract void Complete();

    /// <summary>Responds with a fault.</summary>
    public abstract void Fail(DriveFault fault);
}
