using Cairn.Cluster.Topology;
using Cairn.Migration.Sources;
using Cairn.MinioDrives;
using Cairn.Server.Options;

namespace Cairn.Server.Commands;

/// <summary>Opens the MinIO drives that <c>cairn migrate</c> names, with the secrets from MinIO's environment variables.</summary>
internal static class MigrationDrives
{
    /// <summary>The drives of a whole cluster may be mounted on one machine. The limit only catches a mistyped range.</summary>
    private const int MaxDrivesPerPattern = 4_096;

    /// <exception cref="InvalidDataException">A range, a secret or the drives are not valid.</exception>
    public static IMigrationSource Open(IReadOnlyList<string> patterns)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new InvalidDataException(
                "MinIO's drives can be read only on Linux; run the command there, or give the URL of a running server");
        }

        // Variables with Cairn's prefix belong to the target.
        var values = new SettingValues(
            _ => null,
            name => name.StartsWith(Setting.Prefix, StringComparison.Ordinal) ? null : ServerCommand.Variables.GetValueOrDefault(name));
        values.Resolve([ServerSettings.RootUser, ServerSettings.RootPassword, ServerSettings.MasterKey, ServerSettings.MasterKeyFile]);
        if (values.Problems.Count > 0)
        {
            throw new InvalidDataException(values.Problems[0]);
        }

        return MinioDriveSource.Open([.. patterns.SelectMany(Expand)], new MinioSecrets
        {
            RootUser = values[ServerSettings.RootUser],
            RootPassword = values[ServerSettings.RootPassword],
            KmsSecretKey = values[ServerSettings.MasterKey]
                ?? (values[ServerSettings.MasterKeyFile] is { } file ? SettingValues.ReadSecret(file) : null),
        });
    }

    private static IReadOnlyList<string> Expand(string pattern) =>
        RangePattern.TryExpand(pattern, MaxDrivesPerPattern, out IReadOnlyList<string> paths, out string problem)
            ? paths
            : throw new InvalidDataException($"'{pattern}' {problem}");
}
