using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>
/// Marks a value as committed, drops the entries that it supersedes, records in the journal which drives missed it, and
/// adds a note for the change log.
/// </summary>
internal sealed class CommitOperation(CommitRequest request, Func<ReadOnlyMemory<byte>, Guid> findOrigin) : FaultOperation
{
    public override RegisterKey? Register => request.Key;

    // If drives have missed the value, healing waits for the journal, and readers may be unable to see its quorum.
    public override Urgency Urgency => request.Missed.Count == 0 ? Urgency.Later : Urgency.Now;

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        await JournalAsync(scope);
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, request.Key);
        (StoredEntry? entry, StoredEntry[] superseded) = (null, []);
        for (int i = 0; i < register.Entries.Count; i++)
        {
            StoredEntry held = register.Entries[i];
            entry ??= held.Slot == request.Slot && held.Ballot == request.Ballot ? held : null;
            superseded = held.Slot == request.Slot && held.Ballot < request.Ballot ? [.. superseded, held] : superseded;
        }

        // The entry is absent: either this drive missed it and another drive's journal says so, or a newer value of the
        // slot has replaced it. The existing entries stay.
        if (entry is null)
        {
            return;
        }

        if (entry.IsCommitted && superseded.Length == 0)
        {
            return;
        }

        register.Replace(entry, entry with { IsCommitted = true });
        foreach (StoredEntry lower in superseded)
        {
            await register.RemoveAsync(lower);
        }

        await register.SaveAsync();
        if (request.Noted != ChangeKind.None)
        {
            scope.AddNote(new ChangeNote(request.Key, request.Slot, request.Ballot, request.Noted)
            {
                Origin = FindOrigin(entry, superseded),
            });
        }
    }

    // A version that this very write creates has no origin. A tombstone has no body, so the value that it removes is asked.
    private Guid FindOrigin(StoredEntry entry, StoredEntry[] superseded) =>
        request.Slot.IsNull || request.Slot.Birth == request.Ballot ? Guid.Empty
        : (entry.Value.IsRemoved ? Array.Find(superseded, lower => !lower.Value.IsRemoved) : entry) is { } version
            ? findOrigin(version.Value.Body)
            : Guid.Empty;

    private async ValueTask JournalAsync(BatchScope scope)
    {
        foreach (DriveId drive in request.Missed)
        {
            byte[] key = JournalRow.Key(drive, request.Key, request.Slot);

            // An unreadable line is replaced. A repair reads the register itself, and needs the ballot only to clear
            // the line.
            byte[]? row = await scope.GetIntactAsync(IndexFamily.Journal, key);
            if (row is null || JournalRow.DecodeBallot(key, row) < request.Ballot)
            {
                scope.Put(IndexFamily.Journal, key, JournalRow.Encode(key, request.Ballot));
            }
        }
    }
}
