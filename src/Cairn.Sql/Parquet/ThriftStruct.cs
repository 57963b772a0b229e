namespace Cairn.Sql.Parquet;

/// <summary>Fields by their numbers. One that is missing or of another type reads as null.</summary>
internal sealed class ThriftStruct
{
    public Dictionary<int, object> Fields { get; } = [];

    /// <summary>The position in the input of its first byte.</summary>
    public int StartOffset { get; init; }

    /// <summary>The position in the input of the byte that ends the struct.</summary>
    public int StopOffset { get; set; }

    public long? FindNumber(int id) => Fields.GetValueOrDefault(id) as long?;

    public byte[]? FindBytes(int id) => Fields.GetValueOrDefault(id) as byte[];

    public ThriftStruct? FindStruct(int id) => Fields.GetValueOrDefault(id) as ThriftStruct;

    public IEnumerable<T> GetList<T>(int id) => (Fields.GetValueOrDefault(id) as List<object>)?.OfType<T>() ?? [];
}
