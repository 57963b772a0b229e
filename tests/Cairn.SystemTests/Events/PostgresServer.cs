using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Events;

/// <summary>Starts a real PostgreSQL server with the user me.</summary>
internal static class PostgresServer
{
    public static async Task<BrokerProcess> StartAsync(ScratchFolder folder, int port, string password)
    {
        string programs = InstalledPrograms.CurrentFolder;
        ForeignProgram.Require(programs);

        // It refuses to run as root.
        string[] user = Environment.IsPrivilegedProcess ? ["--reuid=65534", "--regid=65534", "--clear-groups"] : [];
        ForeignProgram setpriv = new("/usr/bin/setpriv", folder.Location, new Dictionary<string, string>());
        File.SetUnixFileMode(folder.Location, (UnixFileMode)0b111_111_111);
        await File.WriteAllTextAsync(folder.Combine("password"), password, TestContext.Current.CancellationToken);
        File.SetUnixFileMode(folder.Combine("password"), (UnixFileMode)0b110_100_100);
        await setpriv.CallAsync(
            [.. user, $"{programs}/initdb", "-D", "rows", "-U", "me", "--pwfile=password", "-A", "scram-sha-256", "-EUTF8", "--no-sync"]);
        BrokerProcess postgres = new(
            setpriv,
            "ready to accept connections",
            [.. user, $"{programs}/postgres", "-D", "rows", "-h", "127.0.0.1", "-p", $"{port}", "-k", "", "-F"]);
        await postgres.StartAsync();
        return postgres;
    }
}
