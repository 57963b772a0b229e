namespace Cairn.Tables.Avro;

/// <summary>The fields of a record, by their ids. A field that is missing or of another type reads as null.</summary>
internal sealed class AvroRecord
{
    public Dictionary<int, object?> Fields { get; } = [];

    public long? FindLong(int id) => Fields.GetValueOrDefault(id) as long?;

    public T? Find<T>(int id)
        where T : class => Fields.GetValueOrDefault(id) as T;

    public long GetLong(int id) => FindLong(id) ?? throw Missing(id);

    public T Get<T>(int id)
        where T : class => Find<T>(id) ?? throw Missing(id);

    public IEnumerable<AvroRecord> GetRecords(int id) => Find<List<object?>>(id)?.OfType<AvroRecord>() ?? [];

    private static InvalidDataException Missing(int id) => new($"A record in the Avro file is missing the field with ID {id}.");
}
