using System.Text;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Three nodes, and a table t with four large files of three row groups, deleted rows, changed columns and a log.</summary>
/// <remarks>Row n has the time of second n. A file holds half a day.</remarks>
public sealed class PrunedTables : IAsyncLifetime
{
    /// <summary>What a file of 200 columns has in a row group.</summary>
    public const int GroupRows = 18_432;

    private const int FileRows = 43_200;

    public PrunedTables()
    {
        Cold = new(Writer.Bucket, options => options with { CacheBytes = 1 });
        Filling = new(Writer.Bucket, options => options);
    }

    /// <summary>Has written the files, so it has them whole and prunes nothing.</summary>
    public SqlTables Writer { get; } = new();

    /// <summary>Keeps no file from one statement to the next.</summary>
    public SqlTables Cold { get; }

    /// <summary>Keeps what earlier statements have fetched.</summary>
    public SqlTables Filling { get; }

    /// <summary>A text whose order has nothing to do with that of the rows.</summary>
    public static string IdOf(int n) => $"{(ulong)n * 0x9E3779B97F4A7C15:x16}";

    public async Task LoadAsync(string table, int files)
    {
        Random random = new(1);
        ColumnDeclaration[] columns =
            [new("n", "long"), new("small", "int"), .. Enumerable.Range(0, 190).Select(n => new ColumnDeclaration($"empty{n}", "int"))];
        RowInput Row(int n) => new(IdOf(n), DateTimeOffset.UnixEpoch.AddSeconds(n), Encoding.UTF8.GetBytes($$"""
            {"n":{{n}},"small":{{n - 50_000}},"k":{{n % 7}},"name":"é{{n:D6}}","noise":"{{random.GetHexString(220)}}",
            "rare":{{(n is >= 40_000 and < 40_010 ? "\"x\"" : "null")}},"key":{{KeyOf(n)}},"old":"o{{n:D6}}"}
            """));
        for (int file = 0; file < files; file++)
        {
            await Writer.Service.Loads.LoadAsync(
                table, columns, Enumerable.Range(file * FileRows, FileRows).Select(Row).ToAsyncEnumerable(), default);
        }
    }

    public async ValueTask InitializeAsync()
    {
        await LoadAsync("t", 4);
        await Writer.AskAsync($"DELETE FROM t WHERE n IN (5, {2 * GroupRows}, 40003, 40500)");
        await Writer.Service.Definitions.AlterAsync(
            "t",
            [new("widen", "small", "long"), new("drop", "old"), new("rename", "name", NewName: "old"), new("add", "name", "string")],
            default);
        await Writer.WriteAsync("t", "late 1970-01-01T11:10:00Z {'n':40200,'name':'new','k':1}");
    }

    public async ValueTask DisposeAsync()
    {
        await Filling.DisposeAsync();
        await Cold.DisposeAsync();
        await Writer.DisposeAsync();
    }

    /// <summary>The key 7 is in every row group, and the key 8 in two that follow each other. Each other key is in one row.</summary>
    private static long KeyOf(int n) => n % 3_000 == 1 ? 7 : n is 100 or 20_000 ? 8 : n * 2_654_435_761L % 1_000_000_007;
}
