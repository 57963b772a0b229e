using Cairn.Tables.Avro;

namespace Cairn.Tables.Iceberg;

/// <summary>Manifest lists of Iceberg version 2. The numbers are the field ids of its specification.</summary>
/// <remarks>The schema has all fields of the specification in their order, because ClickHouse copies entries by position.</remarks>
internal static class ManifestListCodec
{
    private static readonly string Schema = """
        {"type":"record","name":"manifest_file","fields":[
        {"name":"manifest_path","type":"string","field-id":500},
        {"name":"manifest_length","type":"long","field-id":501},
        {"name":"partition_spec_id","type":"int","field-id":502},
        {"name":"content","type":"int","field-id":517},
        {"name":"sequence_number","type":"long","field-id":515},
        {"name":"min_sequence_number","type":"long","field-id":516},
        {"name":"added_snapshot_id","type":"long","field-id":503},
        {"name":"added_files_count","type":"int","field-id":504},
        {"name":"existing_files_count","type":"int","field-id":505},
        {"name":"deleted_files_count","type":"int","field-id":506},
        {"name":"added_rows_count","type":"long","field-id":512},
        {"name":"existing_rows_count","type":"long","field-id":513},
        {"name":"deleted_rows_count","type":"long","field-id":514},
        {"name":"partitions","type":["null",{"type":"array","element-id":508,"items":{"type":"record","name":"r508","fields":[
        {"name":"contains_null","type":"boolean","field-id":509},
        {"name":"contains_nan","type":["null","boolean"],"default":null,"field-id":518},
        {"name":"lower_bound","type":["null","bytes"],"default":null,"field-id":510},
        {"name":"upper_bound","type":["null","bytes"],"default":null,"field-id":511}]}}],"default":null,"field-id":507},
        {"name":"key_metadata","type":["null","bytes"],"default":null,"field-id":519}]}
        """.ReplaceLineEndings("");

    private static readonly Dictionary<string, int> Ids = AvroType.IdsOf(Schema);

    public static byte[] Encode(IReadOnlyList<Manifest> manifests, long snapshotId, long sequenceNumber)
    {
        AvroWriter records = new();
        foreach (Manifest manifest in manifests)
        {
            records.String(manifest.Path).Long(manifest.SizeBytes).Long(manifest.SpecId).Long(manifest.IsDeletes ? 1 : 0)
                .Long(manifest.SequenceNumber).Long(manifest.LeastSequenceNumber).Long(manifest.SnapshotId)
                .Long(manifest.Files[1]).Long(manifest.Files[0]).Long(manifest.Files[2])
                .Long(manifest.Rows[1]).Long(manifest.Rows[0]).Long(manifest.Rows[2])
                .OptionalItems(manifest.Summaries, range =>
                    records.Boolean(range.HasNull).Optional(range.HasNaN).Optional(range.Lower).Optional(range.Upper))
                // This is the null for key_metadata.
                .Long(0);
        }

        Dictionary<string, string> properties = new()
        {
            ["format-version"] = "2",
            ["snapshot-id"] = $"{snapshotId}",
            ["sequence-number"] = $"{sequenceNumber}",
        };
        return AvroFile.Write(Schema, properties, manifests.Count, records);
    }

    public static List<Manifest> Decode(byte[] content) => [.. AvroFile.Read(content, Ids).Select(record => new Manifest(
        record.Get<string>(500), record.GetLong(501), record.GetLong(502), record.FindLong(517) == 1, record.FindLong(515) ?? 0,
        record.GetLong(503))
    {
        LeastSequenceNumber = record.FindLong(516) ?? 0,
        Files = [record.FindLong(505) ?? 0, record.FindLong(504) ?? 0, record.FindLong(506) ?? 0],
        Rows = [record.FindLong(513) ?? 0, record.FindLong(512) ?? 0, record.FindLong(514) ?? 0],
        Summaries = [.. record.GetRecords(507).Select(range => new PartitionSummary(
            range.Fields.GetValueOrDefault(509) is not false,
            range.Fields.GetValueOrDefault(518) as bool?,
            range.Find<byte[]>(510),
            range.Find<byte[]>(511)))],
    })];
}
