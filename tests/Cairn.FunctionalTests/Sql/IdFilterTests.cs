using Cairn.Sql.Execution;
using Cairn.Sql.Parquet;
using Cairn.Tables.Storage;
using DuckDB.NET.Data;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Cairn and DuckDB read each other's bloom filters.</summary>
public sealed class IdFilterTests : IDisposable
{
    private const int GroupRows = 2_048;

    private readonly string _path = Path.GetTempFileName();
    private readonly DuckDBConnection _duck = new("DataSource=:memory:");

    public IdFilterTests() => _duck.Open();

    [Theory]
    [InlineData("string", "repeat('é', n % 99) || n")]
    [InlineData("int", "(n * 7919 % 10007 - 5000)::INT")]
    [InlineData("long", "-(hash(n) >> 1)::BIGINT")]
    [InlineData("uuid", "md5(n::VARCHAR)::UUID")]
    public void A_filter_admits_every_id_of_its_row_group_and_few_others(string type, string id)
    {
        // The first row group repeats its ids, so DuckDB writes that filter.
        Read($"COPY (SELECT {id} id FROM (SELECT if(i < {GroupRows}, i % 100, i) n FROM range({3 * GroupRows}) t(i))) "
            + $"TO '{_path}' (FORMAT parquet, ROW_GROUP_SIZE {GroupRows})");
        IdFilters.Add(_duck, _path, type);

        using FileStream file = File.OpenRead(_path);
        ParquetColumn column = ParquetFooter.Read(file.SafeFileHandle, file.Length).Columns.Single();
        string[][] groups = [.. Read($"SELECT id::VARCHAR FROM read_parquet('{_path}')").Chunk(GroupRows)];
        Assert.Equal((type, 3), (column.BoundTypes[0], column.Chunks.Count));
        foreach ((int index, ParquetChunk chunk) in column.Chunks.Index())
        {
            bool Admits(string text) =>
                !BloomFilter.Excludes(file.SafeFileHandle, chunk.BloomFilter!, BloomFilter.FindHash(type, text)!.Value);
            Assert.Equal(GroupRows, groups[index].Count(Admits));
            Assert.InRange(groups[index == 1 ? 2 : 1].Count(Admits), 0, GroupRows / 30);
            Assert.NotEmpty(Read($"FROM read_parquet('{_path}') WHERE id = '{groups[index][^1]}'"));
        }

        if (type != "uuid")
        {
            Assert.Equal(
                ["2"], Read($"SELECT row_group_id FROM parquet_bloom_probe('{_path}', 'id', '{groups[2][0]}') WHERE NOT #3"));
        }
    }

    [Fact]
    public void A_filter_with_a_damaged_header_excludes_nothing()
    {
        const int HeaderBytes = 15;
        using FileStream file = new(_path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, 0);
        using MemoryStream intact = new();
        ByteRange range = new BloomFilter(1).WriteTo(intact);
        Random random = new(1);
        for (int round = 0; round < 2_000; round++)
        {
            byte[] bytes = intact.ToArray();
            int place = random.Next(1, HeaderBytes), flipped = random.Next(256);
            bytes[place] ^= (byte)flipped;
            RandomAccess.Write(file.SafeFileHandle, bytes, 0);
            Assert.Equal(flipped == 0, BloomFilter.Excludes(file.SafeFileHandle, range, 1));
        }
    }

    public void Dispose()
    {
        _duck.Dispose();
        File.Delete(_path);
    }

    private List<string> Read(string sql)
    {
        using DuckDBCommand command = _duck.CreateCommand();
        command.CommandText = sql;
        using DuckDBDataReader rows = command.ExecuteReader();
        List<string> values = [];
        while (rows.Read())
        {
            values.Add($"{rows.GetValue(0)}");
        }

        return values;
    }
}
