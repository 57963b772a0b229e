using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Keeps the IDs of a key unique when two sites have imported one version under different births.</summary>
/// <remarks>
/// The copy with the highest birth keeps the ID of the other store. Each other copy stays as a version under the ID of its slot,
/// because it may have its own tags and locks, or be the only readable one. Merges pass that change on to the other sites.
/// Cost: reads the key's versions from the newest down to the date of the import.
/// Failure: IOException. It may be cut off anywhere and done again.
/// See: docs/design/clocks.md.
/// </remarks>
internal sealed class RepeatedImports(RegisterQuorum registers)
{
    /// <summary>Renames the lower copies of a write that a merge has found or put in the key's register.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The object.</param>
    /// <param name="write">The write.</param>
    /// <param name="hasJoinedOthers">Whether the merge has just added it to a key that had versions.</param>
    /// <param name="cancellationToken">Leaves the rest to the next merge.</param>
    public async ValueTask SeparateAsync(
        BucketId bucket, string key, SharedWrite write, bool hasJoinedOthers, CancellationToken cancellationToken)
    {
        // A raised birth is rare, so each of its merges looks. That finishes the work of a merge that was cut off.
        bool isRaised = write.Id.Birth.Time > write.Created;
        if (write.Record.Fields.Origin is not { } id || id == Guid.Empty || !(hasJoinedOthers || isRaised))
        {
            return;
        }

        List<VersionId> copies = [];
        (await new KeyVersions(registers).FindAsync(bucket, key, Collect, Ballot.At(write.Created), cancellationToken)).Demand();
        foreach (VersionId lower in copies.Skip(1))
        {
            (await registers.MutateAsync(RegisterNames.OfObject(bucket, key), lower, Rename, cancellationToken)).Demand();
        }

        bool Collect(RegisterValue value)
        {
            copies.AddRange(VersionOrigin.FindId(value.Body) == id ? [value.Slot] : []);
            return false;
        }

        MutationDecision Rename(ResolvedRegister state)
        {
            if (state.Slot is not { } value || VersionOrigin.FindId(value.Body) != id)
            {
                return MutationDecision.Nothing;
            }

            VersionRecord record = VersionRecordCodec.Decode(value, withParts: true);
            RecordFields fields = record.Fields.WithOrigin(Guid.Empty).WithLineage(record.Fields.Lineage with { From = 0 });
            return MutationDecision.Accept(VersionDrafts.Rewrite(value, record with { Fields = fields }));
        }
    }
}
