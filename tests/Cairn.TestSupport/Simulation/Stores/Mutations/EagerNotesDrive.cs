using Cairn.Drives;
using Cairn.Drives.Registers;

namespace Cairn.TestSupport.Simulation.Stores.Mutations;

/// <summary>Notes a value for the change log when it accepts it, before anybody knows whether it is chosen.</summary>
internal sealed class EagerNotesDrive(IDrive inner) : PassingDrive(inner)
{
    public override async ValueTask<DriveResult<AcceptReply>> AcceptAsync(AcceptRequest request, CancellationToken cancellationToken)
    {
        DriveResult<AcceptReply> reply = await Inner.AcceptAsync(request, cancellationToken);
        if (reply is { IsOk: true, Value.IsAccepted: true } && request is { Key.Space: RegisterSpace.Objects, Entry.IsRemoved: false })
        {
            await Inner.AddNotesAsync([new(request.Key, request.Entry.Slot, request.Entry.Ballot, ChangeKind.Put)], cancellationToken);
        }

        return reply;
    }
}
