using Cairn.Drives;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>Recognizes the quorum errors that only a lack of space has caused.</summary>
/// <remarks>
/// Purpose: a drive that has used up even its reserve is poisoned, and refuses promises and deletes too. Its partitions
/// then lack their write quorum, although every drive responds.
/// </remarks>
internal static class FullDrives
{
    /// <summary>Returns StorageFull if space on the poisoned drives would restore the quorums, or else the error.</summary>
    public static async ValueTask<ObjectError> ExplainAsync(
        StoreEngine engine, ObjectError error, IReadOnlyList<Partition> partitions)
    {
        if (error is not (ObjectError.ReadQuorumLost or ObjectError.WriteQuorumLost)
            || !engine.Drives.Any(drive => drive.State == DriveState.Poisoned))
        {
            return error;
        }

        await engine.Usages.RefreshAsync(CancellationToken.None);
        Partition[] refusing = [.. partitions.Where(partition => !partition.Quorums.CanWrite(partition.WritableAtAll()))];
        bool lacksOnlySpace = refusing.Length > 0
            && refusing.All(partition => partition.Quorums.CanWrite(partition.Find(WouldWrite)));
        return lacksOnlySpace ? ObjectError.StorageFull : error;

        bool WouldWrite(Replica position) => position.Members.All(member =>
            member.State is DriveState.Online or DriveState.Recovering || engine.Usages.Find(member.Drive) is { IsFull: true });
    }
}
