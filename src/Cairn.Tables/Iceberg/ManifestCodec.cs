using System.Text;
using Cairn.Tables.Avro;

namespace Cairn.Tables.Iceberg;

/// <summary>Manifests of Iceberg version 2. The numbers are the field ids of its specification.</summary>
/// <remarks>It reads the manifests of any table, and writes those of tables that are partitioned by day.</remarks>
internal static class ManifestCodec
{
    public const string DayFields = """[{"name":"timestamp_day","transform":"day","source-id":2,"field-id":1000}]""";

    private static readonly string Schema = """
        {"type":"record","name":"manifest_entry","fields":[
        {"name":"status","type":"int","field-id":0},
        {"name":"snapshot_id","type":["null","long"],"default":null,"field-id":1},
        {"name":"sequence_number","type":["null","long"],"default":null,"field-id":3},
        {"name":"file_sequence_number","type":["null","long"],"default":null,"field-id":4},
        {"name":"data_file","field-id":2,"type":{"type":"record","name":"r2","fields":[
        {"name":"content","type":"int","field-id":134},
        {"name":"file_path","type":"string","field-id":100},
        {"name":"file_format","type":"string","field-id":101},
        {"name":"partition","field-id":102,"type":{"type":"record","name":"r102","fields":[
        {"name":"timestamp_day","type":["null",{"type":"int","logicalType":"date"}],"default":null,"field-id":1000}]}},
        {"name":"record_count","type":"long","field-id":103},
        {"name":"file_size_in_bytes","type":"long","field-id":104},
        {"name":"column_sizes","default":null,"field-id":108,"type":["null",{"type":"array","logicalType":"map","items":
        {"type":"record","name":"k117_v118","fields":[
        {"name":"key","type":"int","field-id":117},{"name":"value","type":"long","field-id":118}]}}]},
        {"name":"lower_bounds","default":null,"field-id":125,"type":["null",{"type":"array","logicalType":"map","items":
        {"type":"record","name":"k126_v127","fields":[
        {"name":"key","type":"int","field-id":126},{"name":"value","type":"bytes","field-id":127}]}}]},
        {"name":"upper_bounds","default":null,"field-id":128,"type":["null",{"type":"array","logicalType":"map","items":
        {"type":"record","name":"k129_v130","fields":[
        {"name":"key","type":"int","field-id":129},{"name":"value","type":"bytes","field-id":130}]}}]},
        {"name":"referenced_data_file","type":["null","string"],"default":null,"field-id":143}]}}]}
        """.ReplaceLineEndings("");

    private static readonly Dictionary<string, int> Ids = AvroType.IdsOf(Schema);

    public static byte[] Encode(TableMetadata table, IReadOnlyList<ManifestEntry> entries)
    {
        AvroWriter records = new();
        foreach ((EntryStatus status, long snapshotId, long number, long fileNumber, DataFile file) in entries)
        {
            records.Long((int)status).Optional(snapshotId).Optional(number).Optional(fileNumber)
                .Long(file.IsDeletes ? 1 : 0).String(file.Path).String("PARQUET").Optional(file.Day).Long(file.Rows).Long(file.SizeBytes)
                // The sizes of columns are an empty map, because PyIceberg cannot show an entry that has none.
                .Long(1).Long(0)
                .Long(1).Items(file.LowerBounds, bound => records.Long(bound.Key).Bytes(bound.Value))
                .Long(1).Items(file.UpperBounds, bound => records.Long(bound.Key).Bytes(bound.Value))
                .Optional(file.ReferencedPath is null ? null : Encoding.UTF8.GetBytes(file.ReferencedPath));
        }

        Dictionary<string, string> properties = new()
        {
            ["format-version"] = "2",
            ["schema"] = table.SchemaJson,
            ["schema-id"] = $"{table.SchemaId}",
            ["partition-spec"] = DayFields,
            ["partition-spec-id"] = "0",
            ["content"] = entries[0].File.IsDeletes ? "deletes" : "data",
        };
        return AvroFile.Write(Schema, properties, entries.Count, records);
    }

    /// <summary>Entries that leave out their snapshot or their numbers inherit those of the manifest.</summary>
    public static List<ManifestEntry> Decode(
        byte[] content, Manifest manifest, bool isPartitionedByDay, IReadOnlyList<IdentityPartition> identities) =>
        [.. AvroFile.Read(content, Ids).Select(record => new ManifestEntry(
            record.GetLong(0) is >= 0 and <= 2 and var status
                ? (EntryStatus)status
                : throw new InvalidDataException("A manifest entry has an unknown status."),
            record.FindLong(1) ?? manifest.SnapshotId,
            record.FindLong(3) ?? manifest.SequenceNumber,
            record.FindLong(4) ?? manifest.SequenceNumber,
            DecodeFile(record.Get<AvroRecord>(2), isPartitionedByDay, identities)))];

    private static DataFile DecodeFile(AvroRecord record, bool isPartitionedByDay, IReadOnlyList<IdentityPartition> identities)
    {
        long content = record.FindLong(134) ?? 0;
        if (content is not (0 or 1) || !record.Get<string>(101).Equals("PARQUET", StringComparison.OrdinalIgnoreCase))
        {
            throw new InvalidDataException("Only Parquet data files and position delete files are supported. Equality deletes are not.");
        }

        Dictionary<int, byte[]> lower = DecodeBounds(record, 125), upper = DecodeBounds(record, 128);
        string? onlyPath = lower.TryGetValue(DataFile.PathFieldId, out byte[]? least)
            && least.AsSpan().SequenceEqual(upper.GetValueOrDefault(DataFile.PathFieldId))
                ? Encoding.UTF8.GetString(least)
                : null;
        long? day = isPartitionedByDay ? record.Find<AvroRecord>(102)?.FindLong(MetadataEdit.FirstPartitionFieldId) : null;
        return new DataFile(record.Get<string>(100), record.GetLong(103), record.GetLong(104))
        {
            IsDeletes = content == 1,
            Day = day is null ? null : int.CreateSaturating(day.Value),
            PartitionValues = identities.Count == 0 ? null : DecodePartition(record.Find<AvroRecord>(102), identities),
            ReferencedPath = record.Find<string>(143) ?? onlyPath,
            LowerBounds = lower,
            UpperBounds = upper,
        };
    }

    private static Dictionary<int, object> DecodePartition(AvroRecord? partition, IReadOnlyList<IdentityPartition> identities)
    {
        Dictionary<int, object> values = [];
        foreach (IdentityPartition identity in identities)
        {
            if (partition?.Fields.GetValueOrDefault(identity.FieldId) is { } value)
            {
                values[identity.ColumnId] = value;
            }
        }

        return values;
    }

    private static Dictionary<int, byte[]> DecodeBounds(AvroRecord file, int id)
    {
        Dictionary<int, byte[]> bounds = [];
        foreach (AvroRecord pair in file.GetRecords(id))
        {
            bounds[int.CreateSaturating(pair.GetLong(id + 1))] = pair.Get<byte[]>(id + 2);
        }

        return bounds;
    }
}
