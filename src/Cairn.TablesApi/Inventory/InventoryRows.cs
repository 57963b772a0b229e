using Cairn.Objects.Changes;
using Cairn.Objects.Encryption;
using Cairn.Objects.Inventory;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.Tables;
using Cairn.Tables.Inventory;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Inventory;

/// <summary>Converts versions and changes to the rows of an inventory and a journal.</summary>
internal static class InventoryRows
{
    private const string UserHeader = "x-amz-meta-";

    public static InventoryRow OfVersion(ObservedVersion observed)
    {
        ObjectDescription version = observed.Description;
        InventoryRow row = Begin(version.Key, version.Version, observed.Ballot, version.Written) with
        {
            Birth = observed.Birth.ToString(),
            VersionId = version.VersionName is var name and not "null" ? name : null,
            IsDeleteMarker = version.IsDeleteMarker,
            LastModifiedDate = TimeText.ToMicroseconds(version.LastModified),
            IsForeign = version.Owner is not null,
        };
        return version.IsDeleteMarker ? row : row with
        {
            Size = version.Size,
            ETag = version.ETag,
            StorageClass = version.StorageClass,
            IsMultipart = version.PartCount > 0,
            EncryptionStatus = version.Encryption?.Kind switch
            {
                EncryptionKind.SseS3 => "SSE-S3",
                EncryptionKind.SseKms => "SSE-KMS",
                EncryptionKind.SseC => "SSE-C",
                _ => null,
            },
            KmsKeyArn = version.Encryption is { Kind: EncryptionKind.SseKms } kms ? kms.KeyId : null,
            ChecksumAlgorithm = version.Checksum?.Algorithm.ToString().ToUpperInvariant(),
            ObjectTags = Encode(version.Tags, prefix: ""),
            UserMetadata = Encode(version.Metadata, UserHeader),
            ContentType = version.Metadata.FirstOrDefault(header => header.Key == "content-type").Value,
        };
    }

    /// <summary>Adds a change to the journal, and the present state of its version to the inventory.</summary>
    public static void Add(InventoryBatch batch, ObjectChange change, ObservedVersion? present)
    {
        InventoryRow bare = Begin(change.Key, change.Version, change.Ballot, change.Time) with
        {
            RecordType = InventoryRow.Delete,
            VersionId = change.Version.IsNull ? null : change.VersionName,
        };
        InventoryRow version = present is null ? bare : OfVersion(present);
        batch.SetVersion(version);
        if (change.IsRemoval)
        {
            batch.AddRecord(bare);
            return;
        }

        InventoryRow record;
        Ballot birth = change.Version.IsNull ? change.Ballot : change.Version.Birth;
        if (present?.Ballot == change.Ballot)
        {
            record = version with { Digest = present.Digest };
        }
        else if (present?.Birth <= change.Ballot)
        {
            // The version has been amended or rewritten by healing, but not replaced. Only the properties that can be amended may differ.
            record = version with { IsMerged = true, ObjectTags = null, UserMetadata = null, ContentType = null, KmsKeyArn = null };
        }
        else
        {
            record = bare with { IsMerged = true, Birth = birth.ToString(), IsDeleteMarker = change.IsDeleteMarker };
        }

        string type = change.IsAmendment ? InventoryRow.Update : InventoryRow.Create;
        batch.AddRecord(record with
        {
            Timestamp = bare.Timestamp,
            SequenceNumber = bare.SequenceNumber,
            RecordType = change.IsDeleteMarker ? InventoryRow.Delete : type,
        });
    }

    private static InventoryRow Begin(string key, VersionId version, Ballot ballot, DateTimeOffset date)
    {
        string? id = version.IsNull ? null : version.ToString();
        long time = TimeText.ToMicroseconds(date);
        return new() { Timestamp = time, Key = key, Slot = id ?? "", VersionId = id, SequenceNumber = ballot.ToString() };
    }

    private static string Encode(IReadOnlyList<KeyValuePair<string, string>> pairs, string prefix)
    {
        Dictionary<string, string> map = [];
        foreach ((string name, string value) in pairs.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            map[name[prefix.Length..]] = value;
        }

        return map.Count == 0 ? "{}" : JsonText.EncodeText(map);
    }
}
