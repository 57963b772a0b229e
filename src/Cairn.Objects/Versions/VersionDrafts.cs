using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Records;

namespace Cairn.Objects.Versions;

/// <summary>Drafts of versions over data that is on the drives already.</summary>
internal static class VersionDrafts
{
    /// <summary>A new record for an existing version, which keeps its birth and its data.</summary>
    public static RegisterDraft Change(RegisterValue version, VersionRecord record) =>
        Keep(version, record with { Fields = record.Fields.WithoutLastWrite() });

    /// <summary>The same for a change that the store makes by itself, such as a key rotation. Replication rules ignore it.</summary>
    public static RegisterDraft Rewrite(RegisterValue version, VersionRecord record) =>
        Keep(version, record with { Fields = RecordDates.KeepClientChanged(version, record) });

    /// <summary>The write quorum must be able to restore every piece, so the one with the most data shards decides.</summary>
    public static int MostDataShards(IReadOnlyList<DataPiece> pieces)
    {
        int most = 0;
        for (int i = 0; i < pieces.Count; i++)
        {
            most = Math.Max(most, pieces[i].Code.DataShards);
        }

        return most;
    }

    private static RegisterDraft Keep(RegisterValue version, VersionRecord record) => new()
    {
        Slot = version.Slot,
        KeepsBirth = true,
        Body = VersionRecordCodec.Encode(record),
        Data = version.Data,
        DataShards = MostDataShards(record.Pieces),
    };
}
