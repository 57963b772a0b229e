using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Objects.Backups;
using Cairn.Primitives.Ids;

namespace Cairn.StoreBackup.Format;

/// <summary>Converts between the store's versions and the entries of the catalog.</summary>
internal static class VersionEntryCodec
{
    private const string BirthHeader = "birth";
    private const string RecordHeader = "record";

    public static SavedVersion Encode(ExactVersion version, DateTimeOffset from, BlockAddress[] blocks)
    {
        Dictionary<string, string> headers = new()
        {
            [BirthHeader] = version.Birth.ToString(),
            [RecordHeader] = Convert.ToBase64String(version.EncodeRecord()),
        };
        return new($"{version.Id}", version.Birth.Time, version.IsDeleteMarker, version.Size, version.ContentId, from, headers, blocks);
    }

    public static ExactVersion Decode(SavedVersion entry)
    {
        if (entry.Problem is not null)
        {
            throw new BackupException($"This version was never saved: {entry.Problem}") { IsContentLost = true };
        }

        return VersionId.TryParse(entry.Id, out VersionId id)
            ? new ExactVersion(
                id, Ballot.Read(Convert.FromHexString(entry.Headers[BirthHeader])), Convert.FromBase64String(entry.Headers[RecordHeader]))
            : throw new BackupException("The catalog has an invalid version ID. Use the version of Cairn that wrote the backup.");
    }
}
