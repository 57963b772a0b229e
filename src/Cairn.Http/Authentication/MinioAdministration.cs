using Cairn.Http.Calls;

namespace Cairn.Http.Authentication;

/// <summary>Requests to MinIO's own administration, which <c>mc admin</c> sends to the S3 port.</summary>
/// <remarks>
/// minio is a bucket name like any other, and so the path alone says nothing. But these clients sign for no region, which
/// no client of S3 does.
/// </remarks>
internal static class MinioAdministration
{
    private static readonly string[] Roots = ["/minio/admin/", "/minio/kms/"];

    public static bool HasPath(ApiCall call)
    {
        foreach (string root in Roots)
        {
            if (call.Target.Path.StartsWith(root, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
