using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Stores.Mutations;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>A drive whose notes for the change log are wrong in the way that a mutation names.</summary>
internal sealed class WrongNotesDrive(IDrive inner, int place, SiteMutation mutation, World world) : PassingDrive(inner)
{
    private static readonly TimeSpan Lateness = TimeSpan.FromSeconds(1);

    // In memory, so a process that dies takes them with it.
    private readonly List<(ChangeNote Note, TimeSpan Due)> _late = [];

    public override ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken)
    {
        if (mutation == SiteMutation.LateNotes && request.Noted != ChangeKind.None)
        {
            _late.Add((new ChangeNote(request.Key, request.Slot, request.Ballot, request.Noted), world.Now + Lateness));
        }

        bool isNoted = mutation == SiteMutation.OneDrive && place == 0;
        return Inner.CommitAsync(isNoted ? request : request with { Noted = ChangeKind.None }, cancellationToken);
    }

    public override async ValueTask<DriveResult<IReadOnlyList<ChangeNote>>> ListNotesAsync(
        Ballot after, int limit, CancellationToken cancellationToken)
    {
        ChangeNote[] due = [.. _late.TakeWhile(late => late.Due <= world.Now).Select(late => late.Note)];
        _late.RemoveRange(0, due.Length);
        _ = due.Length == 0 ? DriveFault.None : await Inner.AddNotesAsync(due, cancellationToken);
        return await Inner.ListNotesAsync(after, limit, cancellationToken);
    }
}
