using Cairn.Cluster.Agreement;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Local;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Formation;

/// <summary>Derives the layout of a store with one drive, which has only one possible placement.</summary>
/// <remarks>
/// Invariants: a drive that shows any trace of other drives gets no layout, because it would serve its share of a larger
/// store as if that were everything. A damaged file is kept.
/// See: docs/design/formation.md.
/// </remarks>
internal sealed class LayoutRecreation(NodeDescription node, StoreEnvironment environment, ILogger logger)
{
    private const string DamagedDocument = DriveDocuments.VoteName + "-damaged";

    // Positions rotate between partitions, so a few records of a larger store already show one above zero.
    private const int MaxRows = 256;

    /// <param name="bay">The node's only drive.</param>
    /// <param name="files">What is left of its vote.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <returns>The vote to store, or null if the store is new or may have other drives.</returns>
    public async ValueTask<AcceptorState?> TryRunAsync(DriveBay bay, DocumentCopies files, CancellationToken cancellationToken)
    {
        // A vote with a valid checksum is not damaged. It needs a newer release.
        if (files.Checked is not null
            || bay.Drive is not { } drive
            || drive.Marks.Testify().Remembered.Any(mark => mark.Drive != drive.Id)
            || await ListEntriesAsync(drive, cancellationToken) is not { } entries
            || entries.Exists(entry => entry.ShardIndex != 0)
            || (entries.Count == 0 && files.Plain is null))
        {
            return null;
        }

        if (files.Plain is { } damaged && await drive.WriteDocumentAsync(DamagedDocument, damaged, cancellationToken) != DriveFault.None)
        {
            return null;
        }

        DeploymentId store = StoredVotes.TryDecode(files.Plain, out AcceptorState? old) && old is { Document.Version: > 0 }
            ? old.Document.Deployment
            : DeploymentId.New(environment.Entropy);
        Log.LayoutRecreated(logger, bay.Name, store);

        // The store may hold any kind of record, and ignores some kinds unless its layout requires their version.
        // A higher version would prevent the rollback to 0.4.0, and is imposed again when it is needed.
        StoreLayout layout = LayoutPlanner.PlanFirst([new LayoutDrive(drive.Id, node.Name, node.Zone)]).Demand(ProtocolRange.WithRecovery);
        Ballot ballot = Ballot.At(environment.Time.GetUtcNow());
        return new AcceptorState(ballot, ballot, new AgreedDocument(store, 1, LayoutCodec.Encode(layout)));
    }

    /// <returns>Null if the drive cannot be listed.</returns>
    private static async ValueTask<List<RegisterEntry>?> ListEntriesAsync(LocalDrive drive, CancellationToken cancellationToken)
    {
        List<RegisterEntry> entries = [];
        foreach (RegisterSpaceModel space in RegisterSpaces.WithoutBucket)
        {
            ListRequest request = new() { Space = space.Space, Bucket = default, AllVersions = true, Limit = MaxRows };
            if (await drive.ListAsync(request, cancellationToken) is not { IsOk: true } listed)
            {
                return null;
            }

            entries.AddRange(listed.Value.Rows.SelectMany(row => row.Entries));
        }

        return entries;
    }
}
