using System.Net;
using Cairn.Client.Admin;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>Ties the roles in a store to their ServiceAccountRole resources through their descriptions.</summary>
internal static class IssuedRoles
{
    public static string Describe(Resource resource) => $"{resource.Namespace}/{resource.Name}/{resource.Uid}";

    /// <summary>Returns null unless the operator of this cluster has written the role.</summary>
    public static ResourceKey? FindResource(RoleReport role, string cluster) =>
        IssuedPolicy.FindCluster(role.Policy) == cluster && role.Description?.Split('/') is [var space, var name, _]
            ? new(ResourceKind.ServiceAccountRole, space, name)
            : null;

    /// <summary>Returns null if the store runs a release without roles.</summary>
    public static async Task<RoleReport[]?> TryListAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.ListRolesAsync(cancellationToken);
        }
        catch (AdminException failure) when (failure.Status is HttpStatusCode.NotFound or HttpStatusCode.NotImplemented)
        {
            return null;
        }
    }

    public static async Task RemoveAsync(AdminClient admin, RoleReport role, CancellationToken cancellationToken)
    {
        try
        {
            await admin.RemoveRoleAsync(role.Name, cancellationToken);
        }
        catch (AdminException failure) when (failure.Code == "NoSuchRole")
        {
            // A pass and a sweep can both remove the same role.
        }
    }
}
