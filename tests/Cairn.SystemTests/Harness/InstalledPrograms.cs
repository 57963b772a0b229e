namespace Cairn.SystemTests.Harness;

/// <summary>Paths of the third-party programs that eng/programs.sh installs from conda-forge.</summary>
internal static class InstalledPrograms
{
    /// <summary>The executables of current versions.</summary>
    public static string CurrentFolder { get; } = Find("current", "bin");

    public static string RabbitMqFolder { get; } = Find("rabbitmq", "bin");

    /// <summary>A Python with MinIO, Garage, OpenTofu and PyIceberg beside it.</summary>
    public static string PeersPython { get; } = Find("peers", "bin/python");

    /// <summary>A Python with pandas, Polars, PyArrow and PostgreSQL's drivers, and with PostgreSQL beside it.</summary>
    public static string AnalystsPython { get; } = Find("analysts", "bin/python");

    /// <summary>A Python with psycopg, and with PostgreSQL beside it.</summary>
    public static string PostgresPython { get; } = Find("postgres", "bin/python");

    public static string PsycopgPython { get; } = Find("psycopg", "bin/python");

    public static string MotoServer { get; } = Find("moto", "bin/moto_server");

    public static string RsyslogFolder { get; } = Find("rsyslog", "");

    public static string TrinoFolder { get; } = Find("trino", "");

    public static string KubernetesFolder { get; } = Find("kubernetes", "");

    public static string Vault { get; } = Find("vault", "bin/vault");

    public static string Nginx { get; } = Find("current", "sbin/nginx");

    /// <summary>The library that shifts the clock of a process.</summary>
    public static string FakeTime { get; } = Find("current", "lib/faketime/libfaketimeMT.so.1");

    /// <summary>Node.js, from the user's path.</summary>
    public static string Node { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Select(folder => Path.Combine(folder, "node"))
        .FirstOrDefault(File.Exists, "/usr/bin/node");

    public static string Current(string name) => Path.Combine(CurrentFolder, name);

    /// <summary>The AWS command line and boto3 from before they computed a checksum for every upload.</summary>
    public static string Older(string name) => Find("older", $"bin/{name}");

    private static string Find(string environment, string path) => Path.Combine(RepositoryFolder.Artifacts, "programs", environment, path);
}
