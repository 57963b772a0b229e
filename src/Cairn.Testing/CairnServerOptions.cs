using Microsoft.Extensions.Logging;

namespace Cairn.Testing;

/// <summary>The settings of a <see cref="CairnServer"/>. Changes after the start have no effect.</summary>
public sealed class CairnServerOptions
{
    /// <summary>The names of the buckets to create at the start and after each reset.</summary>
    public IList<string> Buckets { get; } = [];

    /// <summary>The path of a YAML file, in the format of <c>cairn server --init</c>, to apply at the start and after each reset.</summary>
    public string? InitFile { get; set; }

    /// <summary>Values for the variables that <see cref="InitFile"/> names. Other variables come from the environment.</summary>
    public IDictionary<string, string> InitVariables { get; } = new Dictionary<string, string>();

    /// <summary>The access key of the root user. The default, null, generates one.</summary>
    public string? AccessKey { get; set; }

    /// <summary>The secret key of the root user. The default, null, generates one.</summary>
    public string? SecretKey { get; set; }

    /// <summary>The region that clients must sign for. With the default, null, the server is in us-east-1 and accepts any region.</summary>
    public string? Region { get; set; }

    /// <summary>The port of the S3 API on 127.0.0.1. The default, 0, chooses a free port.</summary>
    public int Port { get; set; }

    /// <summary>Whether the S3 API uses HTTPS, with a generated certificate. The console always uses HTTP.</summary>
    /// <remarks>Clients need <see cref="CairnServer.CreateHttpHandler"/>, or must trust the certificate.</remarks>
    public bool UseTls { get; set; }

    /// <summary>The port of the web console on 127.0.0.1, or 0 for a free port. The default, null, starts no console.</summary>
    public int? ConsolePort { get; set; }

    /// <summary>The names of the keys for SSE-KMS. The first is the default key. If the list is empty, the key is "default".</summary>
    public IList<string> KmsKeys { get; } = [];

    /// <summary>The clock for timestamps, lifecycle rules, retention, and the expiry of links and credentials.</summary>
    /// <remarks>Timeouts and background work always use real time.</remarks>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>How many jumps of <see cref="TimeProvider"/> in a row take about a second. The default is 3.</summary>
    /// <remarks>
    /// Clients sign links and forms with real time in whole seconds, so only a pause shows whether a link was signed
    /// before or after a jump. The count restarts when a new link or form is used. Without a pause, a link that was
    /// signed just before a jump and is first used after it counts from the later time. Use 0 if a test has no links,
    /// or only those of a client from CreateS3Client.
    /// </remarks>
    public int MaxClockPauses { get; set; } = 3;

    /// <summary>Receives the server's log. The server does not dispose it. The default, null, discards the log.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Whether requests are added to <see cref="CairnServer.Requests"/>. The default is true.</summary>
    public bool RecordRequests { get; set; } = true;
}
