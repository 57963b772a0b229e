using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Migration.Import;

/// <summary>The policies, users, groups and access keys that the target had at one moment, by name.</summary>
internal sealed record TargetIdentities(
    Dictionary<string, PolicyReport> Policies,
    Dictionary<string, UserReport> Users,
    Dictionary<string, GroupReport> Groups,
    Dictionary<string, KeyReport> Keys)
{
    /// <summary>Each user, group and access key, with its name in reports and its creation time.</summary>
    public IEnumerable<(string Item, DateTimeOffset Created)> Holders =>
    [
        .. Users.Values.Select(user => ($"user {user.Name}", user.Created)),
        .. Groups.Values.Select(group => ($"group {group.Name}", group.Created)),
        .. Keys.Values.Where(key => key.AccessKey != key.User)
            .Select(key => ($"access key {key.AccessKey}", key.Created)),
    ];

    public static async Task<TargetIdentities> ReadAsync(AdminClient admin, CancellationToken cancellationToken) => new(
        (await admin.ListPoliciesAsync(cancellationToken)).ToDictionary(policy => policy.Name),
        (await admin.ListUsersAsync(cancellationToken)).ToDictionary(user => user.Name),
        (await admin.ListGroupsAsync(cancellationToken)).ToDictionary(group => group.Name),
        (await admin.ListKeysAsync(cancellationToken)).ToDictionary(key => key.AccessKey));

    /// <summary>Distinguishes an item from any later one of the same name.</summary>
    public static string Describe(string item, DateTimeOffset created) =>
        string.Create(CultureInfo.InvariantCulture, $"{item} created {created.ToUnixTimeMilliseconds()}");
}
