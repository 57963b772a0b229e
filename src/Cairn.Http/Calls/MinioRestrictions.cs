using Cairn.Client.Settings;

namespace Cairn.Http.Calls;

/// <summary>Keeps the restrictions of a policy that was written for MinIO, but arrives through an API of AWS.</summary>
/// <remarks>
/// Whether a policy was written for MinIO is a guess, so no action or resource is added to a grant.
/// See: docs/access/users.md.
/// </remarks>
public static class MinioRestrictions
{
    /// <summary>Returns the policy to apply.</summary>
    public static ReadOnlyMemory<byte> Keep(ApiCall call, ReadOnlyMemory<byte> policy)
    {
        // mc and all of MinIO's SDKs begin the header like this.
        bool isMinio = call.Request.Headers.UserAgent.ToString().StartsWith("MinIO (", StringComparison.OrdinalIgnoreCase);
        return isMinio || call.Options.ReplacesMinio ? MinioPolicy.RewriteRestrictions(policy.ToArray()) : policy;
    }
}
