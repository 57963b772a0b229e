namespace Cairn.SystemTests.Harness;

/// <summary>How a node under test is started.</summary>
internal sealed record ProcessNodeOptions
{
    /// <summary>With this environment a replaced drive votes after 15 seconds instead of a minute.</summary>
    public static IReadOnlyDictionary<string, string> ShortWaits { get; } =
        new Dictionary<string, string> { ["CAIRN_WAIT_PERCENT"] = "25" };

    public int DriveCount { get; init; } = 4;

    /// <summary>Where the drive folders are made; null for the system's folder for temporary files.</summary>
    public string? ParentFolder { get; init; }

    /// <summary>Serves HTTPS with this certificate; null for plain HTTP.</summary>
    public TestCertificate? Certificate { get; init; }

    /// <summary>The address that the node listens on.</summary>
    public string Host { get; init; } = "127.0.0.1";

    /// <summary>Of the S3 API, for a node in a namespace of its own; null for a free one.</summary>
    public int? Port { get; init; }

    /// <summary>The network namespace that it runs in; null for that of the tests.</summary>
    public string? NetworkNamespace { get; init; }

    /// <summary>The id of the user that runs the node, who then owns its folder; null for that of the tests. Needs root.</summary>
    public int? User { get; init; }

    /// <summary>
    /// What is run instead of the built program: a whole command line, which finds its addresses in the environment. Null: the
    /// built program.
    /// </summary>
    public IReadOnlyList<string>? Command { get; init; }

    /// <summary>A command that sets up the process and then executes the rest of its arguments, as nsenter does.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>Further arguments of <c>cairn server</c>.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();
}
