using System.IO.Compression;
using Cairn.Tables.Storage;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Every version reads the tables that earlier versions have stored.</summary>
public sealed class StoredSampleTests
{
    private const string Select = "SELECT id, town, celsius, price::varchar AS price, _rest FROM t ORDER BY timestamp";

    private const string Folded = "{'id':'a','town':'Zürich','celsius':4.5,'price':'1.25','_rest':null} "
        + "{'id':'c','town':'Bern','celsius':7,'price':null,'_rest':'{\\'price\\':\\'free\\'}'}";

    private const string All = Folded + " {'id':'d','town':'Graz','celsius':-1,'price':'2.00','_rest':null}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_stored_sample_is_read_folded_and_restored()
    {
        await using SqlTables tables = new();
        foreach ((string key, byte[] content) in StoredSample.Read())
        {
            await tables.Bucket.PutAsync(key, content, PutCondition.None, Cancellation);
        }

        await CheckAsync(tables);
    }

    /// <summary>For a new format, CAIRN_TABLE_SAMPLE names the file that becomes its sample.</summary>
    [Fact]
    public async Task A_sample_of_this_version_gives_the_same_answers()
    {
        await using SqlTables tables = new();
        await tables.Service.Definitions.CreateAsync("t", new(), [new("price", "decimal(9,2)")], ifNotExists: false, Cancellation);
        await tables.WriteAsync(
            "t",
            "a 2024-01-10T01:00:00Z {'city':'Zürich','celsius':4.5,'price':1.25}",
            "b 2024-01-10T02:00:00Z {'city':'Oslo','celsius':0}",
            "c 2024-01-11T03:00:00Z {'city':'Bern','celsius':7,'price':'free'}");
        await tables.AskAsync("DELETE FROM t WHERE id = 'b'");
        await tables.Service.Definitions.AlterAsync("t", [new("rename", "city", NewName: "town")], Cancellation);
        await tables.Service.Backups.BackUpAsync(Cancellation);
        await tables.WriteAsync("t", "d 2024-01-11T04:00:00Z {'town':'Graz','celsius':-1,'price':2}");
        if (Environment.GetEnvironmentVariable("CAIRN_TABLE_SAMPLE") is { Length: > 0 } path)
        {
            await using ZipArchive zip = await ZipFile.OpenAsync(path, ZipArchiveMode.Create, Cancellation);
            foreach (string key in tables.Bucket.Keys(""))
            {
                await using Stream entry = await zip.CreateEntry(key).OpenAsync(Cancellation);
                await entry.WriteAsync((await tables.Bucket.ReadAsync(key, Cancellation))!.Content, Cancellation);
            }
        }

        await CheckAsync(tables);
    }

    private static async Task CheckAsync(SqlTables tables)
    {
        await tables.AssertBeforeAndAfterFlushAsync("t", Select, All);
        long first = (await tables.Service.Definitions.DescribeAsync("t", Cancellation)).Snapshots[0].Id;
        Assert.Equal("{'city':'Oslo'}", await tables.AskAsync($"SELECT city FROM t AT (VERSION => {first}) WHERE id = 'b'"));

        string backup = Path.GetFileName(Assert.Single(tables.Bucket.Keys(StoreKeys.Backups)));
        await tables.Service.Restores.RestoreAsync(new() { BackupFile = backup, Overwrites = true, Validates = true }, Cancellation);
        Assert.Equal(Folded, await tables.AskAsync(Select));
    }
}
