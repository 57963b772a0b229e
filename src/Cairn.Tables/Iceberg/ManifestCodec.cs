using System.Text;
using Cairn.Tables.Avro;

namespace Cairn.Tables.Iceberg;

/// <summary>Reads manifests of Iceberg versions 1 and 2, and writes version 2. The numbers are the specification's field ids.</summary>
internal static class ManifestCodec
{
    public const string DayFields = """[{"name":"timestamp_day","transform":"day","source-id":2,"field-id":1000}]""";

    private static readonly Dictionary<string, int> Ids =
        AvroType.IdsOf(SchemaWith("""{"name":"timestamp_day","type":"int","field-id":1000}"""));

    /// <summary>All entries must have the same partition spec, and be either data files or delete files.</summary>
    public static byte[] Encode(TableMetadata table, IReadOnlyList<ManifestEntry> entries)
    {
        long specId = entries[0].SpecId;
        PartitionCodec partitions = new(table, specId);
        AvroWriter records = new();
        void Count((long Id, long Count) pair) => records.Long(pair.Id).Long(pair.Count);
        foreach ((EntryStatus status, long snapshotId, long number, long fileNumber, DataFile file) in entries)
        {
            int content = file.IsEqualityDeletes ? 2 : file.IsDeletes ? 1 : 0;
            records.Long((int)status).Optional(snapshotId).Optional(number).Optional(fileNumber)
                .Long(content).String(file.Path).String("PARQUET");
            partitions.Encode(records, file.Partition?.Values ?? DayTuple(table, file));
            records.Long(file.Rows).Long(file.SizeBytes)
                // PyIceberg cannot show an entry whose column sizes are null.
                .Long(1).Items(file.Counts.Sizes, Count)
                .OptionalItems(file.Counts.Values, Count).OptionalItems(file.Counts.Nulls, Count).OptionalItems(file.Counts.NaNs, Count)
                .Long(1).Items(file.LowerBounds, bound => records.Long(bound.Key).Bytes(bound.Value))
                .Long(1).Items(file.UpperBounds, bound => records.Long(bound.Key).Bytes(bound.Value))
                .OptionalItems(file.EqualityIds, id => records.Long(id))
                .Optional(file.ReferencedPath is null ? null : Encoding.UTF8.GetBytes(file.ReferencedPath));
        }

        Dictionary<string, string> properties = new()
        {
            ["format-version"] = "2",
            ["schema"] = table.SchemaJson,
            ["schema-id"] = $"{table.SchemaId}",
            ["partition-spec"] = table.Specs[specId].Json,
            ["partition-spec-id"] = $"{specId}",
            ["content"] = entries[0].File.IsDeletes ? "deletes" : "data",
        };
        return AvroFile.Write(SchemaWith(partitions.DescribeFields()), properties, entries.Count, records);
    }

    /// <summary>Entries that leave out their snapshot or their numbers inherit those of the manifest.</summary>
    public static List<ManifestEntry> Decode(byte[] content, Manifest manifest, TableMetadata table)
    {
        PartitionCodec partitions = new(table, manifest.SpecId);
        return AvroFile.Read(content, Ids).ConvertAll(record =>
        {
            long number = record.FindLong(3) ?? manifest.SequenceNumber;
            long snapshotId = record.FindLong(1) ?? manifest.SnapshotId;
            return new ManifestEntry(
                record.GetLong(0) is >= 0 and <= 2 and var status
                    ? (EntryStatus)status
                    : throw new InvalidDataException("A manifest entry has an unknown status."),
                snapshotId,
                number,
                record.FindLong(4) ?? manifest.SequenceNumber,
                DecodeFile(record.Get<AvroRecord>(2), number, table.IsPartitionedByDay, partitions) with { SnapshotId = snapshotId });
        });
    }

    private static string SchemaWith(string partitionFields) => $$$"""
        {"type":"record","name":"manifest_entry","fields":[
        {"name":"status","type":"int","field-id":0},
        {"name":"snapshot_id","type":["null","long"],"default":null,"field-id":1},
        {"name":"sequence_number","type":["null","long"],"default":null,"field-id":3},
        {"name":"file_sequence_number","type":["null","long"],"default":null,"field-id":4},
        {"name":"data_file","field-id":2,"type":{"type":"record","name":"r2","fields":[
        {"name":"content","type":"int","field-id":134},
        {"name":"file_path","type":"string","field-id":100},
        {"name":"file_format","type":"string","field-id":101},
        {"name":"partition","field-id":102,"type":{"type":"record","name":"r102","fields":[{{{partitionFields}}}]}},
        {"name":"record_count","type":"long","field-id":103},
        {"name":"file_size_in_bytes","type":"long","field-id":104},
        {{{MapField("column_sizes", 108, 117, "long")}}},
        {{{MapField("value_counts", 109, 119, "long")}}},
        {{{MapField("null_value_counts", 110, 121, "long")}}},
        {{{MapField("nan_value_counts", 137, 138, "long")}}},
        {{{MapField("lower_bounds", 125, 126, "bytes")}}},
        {{{MapField("upper_bounds", 128, 129, "bytes")}}},
        {"name":"equality_ids","type":["null",{"type":"array","items":"int","element-id":136}],"default":null,"field-id":135},
        {"name":"referenced_data_file","type":["null","string"],"default":null,"field-id":143}]}}]}
        """.ReplaceLineEndings("");

    private static string MapField(string name, int id, int keyId, string type) => $$$"""
        {"name":"{{{name}}}","default":null,"field-id":{{{id}}},"type":["null",{"type":"array","logicalType":"map","items":
        {"type":"record","name":"k{{{keyId}}}_v{{{keyId + 1}}}","fields":[
        {"name":"key","type":"int","field-id":{{{keyId}}}},{"name":"value","type":"{{{type}}}","field-id":{{{keyId + 1}}}}]}}]}
        """;

    private static object?[] DayTuple(TableMetadata table, DataFile file) =>
        table.IsPartitionedByDay ? [(long?)file.Day] : throw file.UnknownPartition();

    private static DataFile DecodeFile(AvroRecord record, long sequenceNumber, bool isPartitionedByDay, PartitionCodec partitions)
    {
        long content = record.FindLong(134) ?? 0;
        if (content is not (0 or 1 or 2) || !record.Get<string>(101).Equals("PARQUET", StringComparison.OrdinalIgnoreCase))
        {
            throw new InvalidDataException("Only data files and delete files in the Parquet format are supported.");
        }

        Dictionary<int, byte[]> lower = DecodeBounds(record, 125), upper = DecodeBounds(record, 128);
        string? onlyPath = lower.TryGetValue(DataFile.PathFieldId, out byte[]? least)
            && least.AsSpan().SequenceEqual(upper.GetValueOrDefault(DataFile.PathFieldId))
                ? Encoding.UTF8.GetString(least)
                : null;
        AvroRecord? tuple = record.Find<AvroRecord>(102);
        long? day = isPartitionedByDay ? tuple?.FindLong(MetadataEdit.FirstPartitionFieldId) : null;
        return new DataFile(record.Get<string>(100), record.GetLong(103), record.GetLong(104))
        {
            IsDeletes = content != 0,
            EqualityIds = content == 2 ? DecodeEqualityIds(record) : [],
            SequenceNumber = sequenceNumber,
            Day = day is null ? null : int.CreateSaturating(day.Value),
            Partition = partitions.Decode(tuple),
            PartitionValues = partitions.DecodeIdentities(tuple),
            ReferencedPath = record.Find<string>(143) ?? onlyPath,
            LowerBounds = lower,
            UpperBounds = upper,
            Counts = new ColumnCounts
            {
                Sizes = DecodeCounts(record, 108, 117),
                Values = DecodeCounts(record, 109, 119),
                Nulls = DecodeCounts(record, 110, 121),
                NaNs = DecodeCounts(record, 137, 138),
            },
        };
    }

    private static int[] DecodeEqualityIds(AvroRecord file) => file.Find<List<object?>>(135) is [_, ..] ids && ids.All(id => id is long)
        ? [.. ids.Select(id => int.CreateSaturating((long)id!)).Distinct()]
        : throw new InvalidDataException("An equality delete file has no equality_ids.");

    private static (long, long)[] DecodeCounts(AvroRecord file, int id, int keyId) =>
        [.. file.GetRecords(id).Where(pair => pair.FindLong(keyId) is not null && pair.FindLong(keyId + 1) is not null)
            .Select(pair => (pair.GetLong(keyId), pair.GetLong(keyId + 1)))];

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
