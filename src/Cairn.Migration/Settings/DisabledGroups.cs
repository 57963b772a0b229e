using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Migration.Import;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Settings;

/// <summary>Disables the users whom a disabled group locks out of MinIO.</summary>
/// <remarks>
/// Cairn and older releases of MinIO ignore only the policies of a disabled group. Current releases deny its members
/// everything, so a member with policies from elsewhere would regain access by moving to Cairn.
/// </remarks>
internal static class DisabledGroups
{
    private const string UsersFile = "users.json";

    public static SourceCatalog Apply(SourceCatalog catalog)
    {
        var files = ExportedFiles.OfIdentities(catalog.Identities);
        ILookup<bool, (string Group, string User)> memberships = (
            from entry in files.ReadIdentities("groups.json")
            from member in IdentityImport.MembersOf(entry.Value)
            select (IsDisabled: IsDisabled(entry.Value), Membership: (entry.Name, member)))
            .ToLookup(entry => entry.IsDisabled, entry => entry.Membership);
        ILookup<string, string> disabledGroups = memberships[true].ToLookup(entry => entry.User, entry => entry.Group);
        if (disabledGroups.Count == 0)
        {
            return catalog;
        }

        HashSet<string> withOtherPolicies =
        [
            .. from mapping in files.ReadIdentities("user_mappings.json")
               where IdentityImport.PoliciesOf(mapping.Value).Length > 0
               select mapping.Name,
            .. memberships[false].Select(entry => entry.User),
        ];
        List<string> notes = [.. catalog.Notes];
        JsonObject users = [];
        foreach (JsonProperty user in files.ReadIdentities(UsersFile))
        {
            JsonNode? copy = JsonNode.Parse(user.Value.GetRawText());
            bool isLockedOut = disabledGroups.Contains(user.Name) && withOtherPolicies.Contains(user.Name);
            if (isLockedOut && copy is JsonObject && !IsDisabled(user.Value))
            {
                copy["status"] = "disabled";
                notes.Add(
                    $"The user {user.Name} is copied as disabled, because MinIO denies all access to the members "
                    + $"of the disabled group {disabledGroups[user.Name].First()}. "
                    + "To allow access, use cairn admin user enable.");
            }

            users[user.Name] = copy;
        }

        Dictionary<string, byte[]> identities = new(catalog.Identities)
        {
            [UsersFile] = Encoding.UTF8.GetBytes(users.ToJsonString()),
        };
        return catalog with { Identities = identities, Notes = notes };
    }

    private static bool IsDisabled(JsonElement identity) => IdentityImport.Text(identity, "status") == "disabled";
}
