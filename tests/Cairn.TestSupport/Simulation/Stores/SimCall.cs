using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>Calls of one coordinator to one drive: late by chance, and as late as it likes while the coordinator sleeps.</summary>
/// <remarks>
/// A call that its caller has given up is made all the same, as a message on its way would be. The drive belongs to others:
/// disposing does nothing.
/// </remarks>
internal sealed class SimCall(IDrive inner, SimLayoutNode node, CallWatch watch, SimProcess process, SimRandom random)
    : PassingDrive(inner)
{
    private const double LateChance = 0.1;

    public override DriveState State => node.KnowsOfCut && IsCutOff ? DriveState.Offline : Inner.State;

    private bool IsCutOff => node.CutOff.Count > 0 && node.CutOff.Contains(Id);

    public override IDrive At(long epoch) => new SimCall(Inner.At(epoch), node, watch, process, random);

    public override async ValueTask<DriveResult<AcceptReply>> AcceptAsync(
        AcceptRequest request, CancellationToken cancellationToken)
    {
        await TravelAsync();
        if (IsCutOff)
        {
            return DriveFault.Offline;
        }

        DriveResult<AcceptReply> reply = await Inner.AcceptAsync(request, CancellationToken.None);
        if (reply is { IsOk: true, Value.IsAccepted: true })
        {
            watch.Accepted(request);
        }

        return reply;
    }

    public override async ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken)
    {
        await TravelAsync();
        return IsCutOff ? DriveFault.Offline : await Inner.PrepareAsync(key, ballot, slot, CancellationToken.None);
    }

    public override async ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken)
    {
        await TravelAsync();
        return IsCutOff ? DriveFault.Offline : await Inner.CommitAsync(request, CancellationToken.None);
    }

    public override async ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken)
    {
        // Not late by chance: answers of one read that are seconds apart are a question of the protocol without any layout.
        await node.AwakeAsync();
        return IsCutOff ? DriveFault.Offline : await Inner.ReadAsync(key, slot, withInline, CancellationToken.None);
    }

    public override ValueTask<DriveResult<ListReply>> ListAsync(
        ListRequest request, CancellationToken cancellationToken)
    {
        if (request.Partitions is not null)
        {
            watch.Scanning();
        }

        return IsCutOff ? new(DriveFault.Offline) : Inner.ListAsync(request, cancellationToken);
    }

#pragma warning disable CA2215 // The drive is shared by all coordinators.
    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
#pragma warning restore CA2215

    private async ValueTask TravelAsync()
    {
        if (watch.AreLate && random.Chance(LateChance))
        {
            await Task.Delay(random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(random.Pick([5, 50, 2_000]))), process.Time);
        }

        await node.AwakeAsync();
    }
}
