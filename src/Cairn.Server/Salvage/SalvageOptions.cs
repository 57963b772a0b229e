using Cairn.Client.S3;
using Cairn.Objects.Salvage;

namespace Cairn.Server.Salvage;

/// <summary>The operator's choices for one run. Without a folder and a server, the run writes nothing.</summary>
/// <param name="Drives">The absolute paths of the drives.</param>
/// <param name="Keys">The keys for encrypted versions.</param>
internal sealed record SalvageOptions(IReadOnlyList<string> Drives, SalvageKeys Keys)
{
    /// <summary>The absolute path of the target folder.</summary>
    public string? Folder { get; init; }

    public S3ClientOptions? Server { get; init; }

    public string BucketPrefix { get; init; } = "";

    /// <summary>The absolute paths of folders that hold write-ahead logs.</summary>
    public IReadOnlyList<string> LogFolders { get; init; } = [];

    /// <summary>
    /// Buckets, each optionally with a slash and the prefix of keys. An empty list selects everything.
    /// </summary>
    public IReadOnlyList<string> Only { get; init; } = [];
}
