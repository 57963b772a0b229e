using Cairn.Tables.Backups;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

public sealed class ViewBackupTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task A_restore_brings_views_back_and_never_replaces_a_table()
    {
        await tables.RunAsync("create view changed as select 1 n", "create view reused as select 2 n", "create view s.lost as select 3 n");
        RestoreRequest request = new() { BackupFile = (await tables.Service.Backups.BackUpAsync(default)).Name };
        await tables.RunAsync("create or replace view changed as select 4 n", "drop view reused", "drop view s.lost");

        Assert.Equal("Skipped Restored Restored", await RestoreAsync(request with { IsDryRun = true }));
        Assert.Equal("Restored", await RestoreAsync(request with { Patterns = ["s.*"] }));
        Assert.Equal("4,3", await tables.ReadAsync("from changed, s.lost"));
        await tables.RunAsync("create table reused (n int)");
        Assert.Equal("Skipped Restored Failed Restored", await RestoreAsync(request with { Overwrites = true }));
        Assert.Equal("1", await tables.ReadAsync("from changed union all select n from reused"));
    }

    private async Task<string> RestoreAsync(RestoreRequest request) =>
        string.Join(' ', (await tables.Service.Restores.RestoreAsync(request, default)).Tables.Select(item => item.Outcome));
}
