using System.Text;
using System.Text.Json;
using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Tables.Catalog;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A key always means the same column, by whichever way its rows arrive.</summary>
public sealed class KeyNameTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private static readonly string[] Keys = ["t", "T", "+1", "-1", "host.name", "host_name", "Host Name", "t_2"];

    private readonly string _table = $"t{Guid.NewGuid():N}";

    /// <summary>Each key always has the same value, so a column with two values has mixed two keys.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Keys_that_have_met_keep_their_columns(int seed)
    {
        Random random = new(seed);
        Func<string[], Task>[] writers = [WriteAsync, ImportJsonAsync, ImportCsvAsync, ImportParquetAsync];
        int[] counts = new int[Keys.Length];
        for (int round = 0; round < 14; round++)
        {
            // The first row has one key of each kind, and the second all of them.
            string[] keys = round == 0 ? [random.GetItems(Keys[..2], 1)[0], random.GetItems(Keys[2..4], 1)[0]]
                : [.. Keys.OrderBy(_ => random.Next()).Take(round == 1 ? Keys.Length : random.Next(1, Keys.Length))];
            await writers[(seed + round) % writers.Length](keys);
            Array.ForEach(keys, key => counts[ValueOf(key)]++);
        }

        string found = await tables.ReadAsync($"""
            SELECT min(v)::INT AS low, max(v)::INT AS high, count(*) AS n
            FROM (UNPIVOT (SELECT COLUMNS(* EXCLUDE (id, timestamp))::DOUBLE FROM {_table}) ON COLUMNS(*) INTO NAME c VALUE v)
            GROUP BY c ORDER BY 1
            """);
        Assert.Equal(string.Join(' ', counts.Select((count, value) => $"{value},{value},{count}")), found);
    }

    [Fact]
    public async Task Similar_keys_share_a_column_until_they_meet_and_the_exact_one_keeps_it()
    {
        await tables.RunAsync($"CREATE TABLE {_table} (city VARCHAR)");
        await tables.WriteAsync(_table, "a - {'City':'a'}", "b - {'city':'b','Order Date':1}", "c - {'order-date':2}");
        WriteReceipt receipt = await tables.WriteAsync(_table, "d - {'CITY':'D'}", "e - {'CITY':'E','city':'e'}");

        Assert.StartsWith("The key 'CITY' is stored in the column city_2", Assert.Single(receipt.Notes));
        Assert.Equal("a,, b,,1 ,,2 ,D, e,E,", await tables.ReadAsync($"SELECT city, city_2, order_date FROM {_table} ORDER BY id"));
    }

    [Fact]
    public async Task Keys_with_other_signs_never_share_a_column()
    {
        await tables.WriteAsync(_table, "a - {'+1':5}");
        await tables.WriteAsync(_table, "b - {'-1':3}");
        Assert.Equal("5, ,3", await tables.ReadAsync($"SELECT _1, _1_2 FROM {_table} ORDER BY id"));
    }

    [Theory]
    [InlineData("t", "T", "t_2")]
    [InlineData("id_2", "ID", "id_3")]
    public async Task A_table_of_an_earlier_release_keeps_the_order_of_its_producer(string first, string key, string second)
    {
        string other = ColumnName.Fold(key);
        await tables.RunAsync($"CREATE TABLE {_table} ({first} DOUBLE, {second} DOUBLE)");
        string address = (await tables.Service.Definitions.DescribeAsync(_table, default)).MetadataLocation;
        string path = StoreKeys.KeyOf(address);
        string stored = Encoding.UTF8.GetString((await tables.Bucket.ReadAsync(path, default))!.Content);
        byte[] older = Encoding.UTF8.GetBytes(stored.Replace(TableProperties.AllSpellings, "unknown", StringComparison.Ordinal));
        await tables.Bucket.PutAsync(path, older, PutCondition.None, default);

        await using SqlTables upgraded = new(tables.Bucket, options => options);
        await upgraded.WriteAsync(_table, $"a - {{'{key}':1,'{other}':2}}");
        await upgraded.WriteAsync(_table, $"b - {{'{other}':2,'{key}':1}}", $"c - {{'{other}':2}}");
        Assert.Equal("1,2 1,2 ,2", await upgraded.ReadAsync($"SELECT {first}, {second} FROM {_table} ORDER BY id"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stray_key_does_not_take_the_column_of_another(bool isFlushed)
    {
        await tables.WriteAsync(_table, "a - {'phone':1,'phone_2':2}");
        await (isFlushed ? tables.Service.FlushAsync(_table, default) : Task.CompletedTask);
        await tables.WriteAsync(_table, "b - {'Phone':3,'phone':1}");
        Assert.Equal("1,2, 1,,3", await tables.ReadAsync($"SELECT phone, phone_2, phone_3 FROM {_table} ORDER BY id"));
    }

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    [InlineData(3)]
    public async Task The_creator_of_a_column_keeps_it_before_the_first_flush_too(params int[] batches)
    {
        string[] rows = ["a - {'t':1,'U':null}", "b - {'T':2}", "c - {'T':4,'t':3}"];
        foreach (int count in batches)
        {
            await tables.WriteAsync(_table, rows[..count]);
            rows = rows[count..];
        }

        await tables.WriteAsync(_table, "d - {'U':6,'u':5}");
        Assert.Equal("3,4,, ,,5,6", await tables.ReadAsync($"SELECT t, t_2, u, u_2 FROM {_table} WHERE id > 'b' ORDER BY id"));
    }

    [Fact]
    public async Task An_export_of_a_table_goes_back_into_the_same_columns()
    {
        await tables.WriteAsync(_table, "a - {'T':1}");
        await tables.WriteAsync(_table, "b - {'T':1,'t':2}");
        await ImportAsync("id,t,t_2\nc,1,2\n");
        Assert.Equal("1, 1,2 1,2", await tables.ReadAsync($"SELECT * EXCLUDE (id, timestamp) FROM {_table} ORDER BY id"));
    }

    [Fact]
    public async Task A_partial_update_uses_the_columns_of_the_keys()
    {
        await tables.WriteAsync(_table, "a - {'T':1}", "b - {'x':0}");
        await tables.WriteAsync(_table, "c - {'t':2,'T':3}");
        await tables.Service.Changes.UpdateAsync(_table, new("c", null, """{"t":4}"""u8.ToArray()), isPartial: true, default);
        await tables.Service.Changes.UpdateAsync(_table, new("b", null, """{"X":5,"x":6}"""u8.ToArray()), isPartial: true, default);
        await tables.WriteAsync(_table, "d - {'X':7}");
        Assert.Equal("1,,, ,,6,5 3,4,, ,,,7", await tables.ReadAsync($"SELECT t, t_2, x, x_2 FROM {_table} ORDER BY id"));
    }

    [Fact]
    public async Task A_node_with_an_outdated_table_follows_the_columns_that_another_has_chosen()
    {
        MemoryBucket bucket = new(TimeProvider.System);
        await using SqlTables first = new(bucket, options => options), second = new(bucket, options => options, new() { NodeId = "other" });
        await first.RunAsync("CREATE TABLE t (v DOUBLE)");
        await second.WriteAsync("t", "a - {'v':1}");
        await first.WriteAsync("t", "b - {'v':1,'V':2}");
        await second.WriteAsync("t", "c - {'V':2}");
        Assert.Equal("1, 1,2 ,2", await first.ReadAsync("SELECT v, v_2 FROM t ORDER BY id"));
    }

    [Fact]
    public async Task Writers_on_two_nodes_that_bring_new_keys_at_once_all_succeed_and_agree()
    {
        MemoryBucket bucket = new(TimeProvider.System);
        await using SqlTables first = new(bucket, options => options), second = new(bucket, options => options, new() { NodeId = "other" });
        await Task.WhenAll(Enumerable.Range(0, 64).Select(number => Task.Run(() => (number % 2 == 0 ? first : second).WriteAsync(
            "t", number % 3 == 0 ? $"r{number} - {{'V':1,'v':2,'Own {number}':0}}" : $"r{number} - {{'v':2,'Own {number}':0,'V':1}}"))));
        Assert.Equal("128,64,64", await first.ReadAsync("SELECT sum(v) AS a, sum(v_2) AS b, count(*) AS c FROM t"));
    }

    [Theory]
    [InlineData("ID,id,Timestamp,timestamp\nx,a,1,2024-05-01t10:00:00z\n")]
    [InlineData("""{"ID":"x","id":"a","Timestamp":1,"timestamp":"2024-05-02T09:58:60+23:59"}""")]
    public async Task The_exact_spellings_of_id_and_timestamp_win_in_an_import(string text)
    {
        await ImportAsync(text);
        Assert.Equal("a,2024-05-01T10:00:00Z,x,1", await tables.ReadAsync($"SELECT id, timestamp, id_2, timestamp_2 FROM {_table}"));
    }

    [Fact]
    public async Task A_full_table_warns_first_and_has_a_way_out()
    {
        await tables.RunAsync($"CREATE TABLE {_table} (a DOUBLE) WITH (auto_columns = 10)");
        Assert.Empty((await tables.WriteAsync(_table, "a - {'b':1,'c':1,'d':1}")).Notes);
        Assert.StartsWith("The table has 9 columns.", (await tables.WriteAsync(_table, "b - {'e':1,'f':1,'g':1}")).Notes.Single());
        await tables.Service.FlushAsync(_table, default);
        Assert.Contains("value of i, so it", (await tables.WriteAsync(_table, "c - {'h':1,'i':2}")).Misfits.Single().Message);

        string alter = $"ALTER TABLE {_table}";
        await tables.RunAsync($"{alter} SET (auto_columns = 0)", $"{alter} DROP COLUMN b", $"{alter} ADD COLUMN i INT");
        await tables.WriteAsync(_table, "d - {'b':3,'i':4}");
        await ImportAsync("id,b,i\ne,3,4\n");
        await tables.AssertBeforeAndAfterFlushAsync(
            _table,
            $"SELECT i, _rest->>'$.*' AS other FROM {_table} WHERE id > 'b' ORDER BY id",
            "{'i':null,'other':['2']} {'i':4,'other':['3']} {'i':4,'other':['3']}");
    }

    private static int ValueOf(string key) => Array.IndexOf(Keys, key);

    private static byte[] ToJson(string[] keys) => JsonSerializer.SerializeToUtf8Bytes(keys.ToDictionary(key => key, ValueOf));

    private Task<WriteReceipt> WriteAsync(string[] keys) =>
        tables.Service.Writes.WriteAsync(_table, [new RowInput(null, null, ToJson(keys))], null, default);

    private Task ImportJsonAsync(string[] keys) => ImportAsync(Encoding.UTF8.GetString(ToJson(keys)));

    private Task ImportCsvAsync(string[] keys) =>
        ImportAsync($"id,{string.Join(',', keys)}\nx,{string.Join(',', keys.Select(ValueOf))}\n", "header_line");

    /// <summary>The engine writes no names that differ only in case, so one of them is patched into the file.</summary>
    private async Task ImportParquetAsync(string[] keys)
    {
        await using FileStream file = await tables.ExportParquetAsync(
            $"SELECT {string.Join(", ", keys.Select(key => $"{ValueOf(key)} AS \"{(key == "T" ? "~" : key)}\""))}");
        byte[] content = new byte[file.Length];
        RandomAccess.Read(file.SafeFileHandle, content, 0);
        int footer = content.Length - 8 - BitConverter.ToInt32(content.AsSpan(^8));
        string patched = Encoding.Latin1.GetString(content[footer..]).Replace("\u0018\u0001~", "\u0018\u0001T", StringComparison.Ordinal);
        RandomAccess.Write(file.SafeFileHandle, Encoding.Latin1.GetBytes(patched), footer);
        await new FileImport(tables.Service, tables.Engine).LoadAsync(_table, file, null, new(), default);
    }

    private async Task ImportAsync(string text, string option = "")
    {
        await using FileStream file = await tables.Engine.OpenTemporaryAsync();
        await file.WriteAsync(Encoding.UTF8.GetBytes(text));
        ImportOptions options = ImportOptions.Parse(name => name == option ? "1" : null);
        await new FileImport(tables.Service, tables.Engine).LoadAsync(_table, file, null, options, default);
    }
}
