using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.History;

namespace Cairn.Migration.Settings;

/// <summary>Records which of the source's settings a bucket has received, and finds those that it has lost.</summary>
internal sealed class SettingHistory(string bucket, SettingMigration settings, MigrationHistory history)
{
    public async Task<List<string>> FindRemovedAsync(CancellationToken cancellationToken)
    {
        List<string> removed = [];
        foreach (string name in settings.SourceNames.Where(name => history.Contains(NameOf(name))))
        {
            if (await HasAsync(name, cancellationToken) == false)
            {
                removed.Add(name);
            }
        }

        return removed;
    }

    /// <summary>Adds the settings that have arrived to the history, and returns whether it has changed.</summary>
    public async Task<bool> RecordAsync(CancellationToken cancellationToken)
    {
        bool hasChanged = false;
        foreach (string name in settings.SourceNames.Where(name => !history.Contains(NameOf(name))))
        {
            if (await HasAsync(name, cancellationToken) == true)
            {
                history.Add(NameOf(name));
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    /// <summary>Returns null if the target refuses to say whether it has the setting.</summary>
    public async Task<bool?> HasAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await settings.HasAsync(name, cancellationToken);
        }
        catch (Exception refusal) when (refusal is S3Exception { IsTransient: false } or AdminException)
        {
            // Copying the setting runs into the same refusal and reports it.
            return null;
        }
    }

    private string NameOf(string setting) => $"{setting} of bucket {bucket}";
}
