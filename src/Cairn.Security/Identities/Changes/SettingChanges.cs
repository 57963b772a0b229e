using Cairn.Security.Identities.Records;

namespace Cairn.Security.Identities.Changes;

/// <summary>Records a node's settings in the identities, so that undoing a change revives no credential.</summary>
internal static class SettingChanges
{
    public static bool AreRecorded(IdentityDirectory directory) =>
        directory.Chain.Settings.Recordable.Keys.All(directory.State.Settings.ContainsKey)
        && !FindChanged(directory.State.Settings, directory.Chain.Settings.Recordable).Any()
        && !directory.State.AccessKeys.Values.Any(key => LacksSetting(directory, key));

    /// <summary>Returns a message about the settings that differ from the recorded ones, or null.</summary>
    public static string? Describe(IdentityDirectory directory)
    {
        IEnumerable<string> changed = FindChanged(directory.State.Settings, directory.Chain.Settings.Recordable);
        string kinds = string.Join(", ", changed.Select(source => SourceName.Parse(source).Name).Distinct());
        return kinds.Length == 0
            ? null
            : $"This node's sign-in settings differ from the previous ones ({kinds}). Sessions and share links that "
                + "depended on the previous settings have ended. Give all nodes the same settings.";
    }

    public static IdentityProblem? Record(IdentityEdit edit)
    {
        foreach ((string kind, string[] sources) in edit.Before.Chain.Settings.Recordable)
        {
            edit.State.Settings[kind] = sources;
        }

        // During a rolling change, the nodes with the old settings can still create links.
        edit.EndLinks(key => LacksSetting(edit.Before, key));
        return null;
    }

    /// <summary>Adds the settings that are missing because the document is new, or an older node rewrote it.</summary>
    public static void Complete(IdentityEdit edit)
    {
        if (edit.State.StoreKey?.Id != edit.Before.State.StoreKey?.Id)
        {
            // These sources belong to the replaced store key, and would pass for those of another site.
            foreach (string kind in (string[])[SettingSources.PasswordKind, SettingSources.ApiKeyKind])
            {
                edit.State.Settings.Remove(kind, out string[]? sources);
                foreach (string source in sources ?? [])
                {
                    edit.State.Revocations[source] = edit.CreateRevocation();
                }
            }
        }

        foreach ((string kind, string[] sources) in edit.ToDirectory().Chain.Settings.Recordable)
        {
            edit.State.Settings.TryAdd(kind, sources);
        }
    }

    /// <summary>Returns the removed and the added settings. An added one may have existed unrecorded before.</summary>
    public static IEnumerable<string> FindChanged(
        IReadOnlyDictionary<string, string[]> before, IReadOnlyDictionary<string, string[]> after) => before.Keys
        .Intersect(after.Keys)
        .SelectMany(kind => before[kind].Except(after[kind]).Concat(after[kind].Except(before[kind])));

    private static bool LacksSetting(IdentityDirectory directory, AccessKeyRecord key) =>
        !directory.HasWrongPassword
        && (key.Origin?.Sources ?? []).Any(source => SettingSources.IsPassword(source.Name)
            && !directory.Chain.Settings.Has(SettingSources.PasswordKind, source.Name));
}
