using Cairn.Client.Copying;

namespace Cairn.Cli.Backup;

/// <summary>What a restore is asked to do.</summary>
internal sealed record RestoreOptions
{
    /// <summary>Null: as the last run found the bucket.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Only keys with this prefix are restored.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Takes the place of <see cref="Prefix"/> in the restored keys.</summary>
    public string NewPrefix { get; init; } = "";

    /// <summary>Also writes older versions and delete markers.</summary>
    public bool WithVersions { get; init; }

    /// <summary>Gives the settings to a bucket that exists, too.</summary>
    public bool WithSettings { get; init; }

    /// <summary>Deletes objects that did not exist at the time.</summary>
    public bool MayRemove { get; init; }

    /// <summary>Decides whether <see cref="MayRemove"/> applies if the backup has no objects at the time.</summary>
    public DeletionGuard Guard { get; init; }

    /// <summary>False: a dry run, which tells each step and changes nothing.</summary>
    public bool IsApplied { get; init; }
}
