using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cairn.Migration.Import;

/// <summary>Disables the users whom a disabled group locks out of MinIO.</summary>
/// <remarks>
/// Cairn and older releases of MinIO ignore only the policies of a disabled group. Current releases deny its members
/// everything, so a member with policies from elsewhere would regain access by moving to Cairn.
/// </remarks>
public static class DisabledGroups
{
    private const string UsersFile = "users.json";

    /// <summary>Returns the identities with those users disabled, and passes a note about each of them to the caller.</summary>
    public static ExportedFiles Apply(ExportedFiles files, Action<string> note)
    {
        ILookup<bool, (string Group, string User)> memberships = (
            from entry in files.ReadIdentities("groups.json")
            from member in IdentityImport.MembersOf(entry.Value)
            select (IsDisabled: IdentityImport.IsDisabled(entry.Value), Membership: (entry.Name, member)))
            .ToLookup(entry => entry.IsDisabled, entry => entry.Membership);
        ILookup<string, string> disabledGroups = memberships[true].ToLookup(entry => entry.User, entry => entry.Group);
        if (disabledGroups.Count == 0)
        {
            return files;
        }

        HashSet<string> withOtherPolicies =
        [
            .. from mapping in files.ReadIdentities("user_mappings.json")
               where IdentityImport.PoliciesOf(mapping.Value).Length > 0
               select mapping.Name,
            .. memberships[false].Select(entry => entry.User),
        ];
        JsonObject users = [];
        foreach (JsonProperty user in files.ReadIdentities(UsersFile))
        {
            JsonNode? copy = JsonNode.Parse(user.Value.GetRawText());
            bool isLockedOut = disabledGroups.Contains(user.Name) && withOtherPolicies.Contains(user.Name);
            if (isLockedOut && copy is JsonObject && !IdentityImport.IsDisabled(user.Value))
            {
                copy["status"] = "disabled";
                note(
                    $"The user {user.Name} is copied as disabled, because MinIO denies all access to the members "
                    + $"of the disabled group {disabledGroups[user.Name].First()}. "
                    + "To allow access, use cairn admin user enable.");
            }

            users[user.Name] = copy;
        }

        Dictionary<string, byte[]> identities = new(files.Identities)
        {
            [UsersFile] = Encoding.UTF8.GetBytes(users.ToJsonString()),
        };
        return ExportedFiles.OfIdentities(identities);
    }
}
