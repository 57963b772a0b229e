using Cairn.Sql.Execution;
using DuckDB.NET.Data;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The node decides by the kind of an error whether a worker is replaced and what the user is told.</summary>
public sealed class CopyTests
{
    [Theory]
    [InlineData("SELECT nothing", "Binder")]
    [InlineData("SELECT if(i < 500000, i, error('late')) FROM range(600000) t(i)", "Invalid Input")]
    [InlineData("SELECT list(repeat('x', 1000 + i % 2)) FROM range(600000) t(i)", "Out of Memory")]
    public void A_copy_that_fails_names_the_kind_of_its_error_and_the_next_one_works(string select, string kind)
    {
        string path = Path.GetTempFileName();
        using DuckDBConnection connection = new("DataSource=:memory:");
        connection.Open();
        WorkerSession session = new(connection, path, new RedirectedReads(_ => { }));
        session.Answer(new(WorkerAction.Run, "SET errors_as_json = true; SET threads = 2; SET memory_limit = '100MB'"));

        Assert.Equal(kind, session.Answer(new(WorkerAction.Copy, $"COPY ({select}) TO '{path}' (FORMAT parquet)")).ErrorKind);
        Assert.Null(session.Answer(new(WorkerAction.Copy, $"COPY (FROM range(300000)) TO '{path}' (FORMAT parquet)")).ErrorKind);
        Assert.Equal(["300000"], session.Answer(new(WorkerAction.Run, $"SELECT count(*) FROM read_parquet('{path}')")).Texts);
        File.Delete(path);
    }
}
