using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class BackupSettingsTests
{
    [Theory]
    [InlineData("CAIRN_BACKUP_KEY", null, "CAIRN_BACKUP_KEY: it is required with --backup-to")]
    [InlineData("CAIRN_BACKUP_KEY", "hunter2", "CAIRN_BACKUP_KEY: it is not a valid key")]
    [InlineData("CAIRN_BACKUP_TO", "https://user:hunter2@far/bucket", "neither a directory nor the URL of a bucket")]
    [InlineData("CAIRN_BACKUP_TO", "https://far/bucket", "CAIRN_BACKUP_SECRET_KEY: it is required")]
    [InlineData("CAIRN_BACKUP_TO", "/mnt/drive/backup", "a directory outside the drives")]
    [InlineData("CAIRN_BACKUP_EVERY", "0s", "a duration such as")]
    [InlineData("CAIRN_BACKUP_KEEP", "30", "a duration such as")]
    [InlineData("CAIRN_RESTORE_AT", "2030-12-31T18:05", "a time with a time zone")]
    [InlineData("CAIRN_RESTORE_AT", "2030-12-31T18:05Z", "it is required with --restore-at")]
    public void A_wrong_setting_is_refused_without_showing_a_secret(string name, string? value, string expected)
    {
        Dictionary<string, string?> variables = new()
        {
            ["CAIRN_BACKUP_TO"] = "/mnt/backup",
            ["CAIRN_BACKUP_KEY"] = Convert.ToBase64String(new byte[32]),
        };
        variables[name] = value;
        ServerOptions options = ServerOptions.Read(["/mnt/drive"], _ => null, variables.GetValueOrDefault, variables.Keys);
        string problems = string.Join('\n', ServerOptionsValidator.Validate(options, out _));
        Assert.Contains(expected, problems, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", problems, StringComparison.Ordinal);
    }

    [Fact]
    public void The_session_token_reaches_the_client_of_the_backup_server()
    {
        Dictionary<string, string?> variables = new()
        {
            ["CAIRN_BACKUP_TO"] = "https://far/bucket",
            ["CAIRN_BACKUP_KEY"] = Convert.ToBase64String(new byte[32]),
            ["CAIRN_BACKUP_ACCESS_KEY"] = "key",
            ["CAIRN_BACKUP_SECRET_KEY"] = "secret",
            ["CAIRN_BACKUP_SESSION_TOKEN"] = "token",
        };
        ServerOptions options = ServerOptions.Read(["/mnt/drive"], _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        Assert.Equal("token", model!.Backup.Target!.Server!.SessionToken);
    }
}
