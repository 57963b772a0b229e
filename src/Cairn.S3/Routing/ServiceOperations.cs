using Cairn.Http.Targets;
using Cairn.S3.Operations;
using Cairn.S3.Requests;

namespace Cairn.S3.Routing;

/// <summary>Operations on the service.</summary>
internal static class ServiceOperations
{
    private const ResourceLevel Level = ResourceLevel.Service;

    public static readonly OperationRow[] Rows =
    [
        new("ListBuckets", "GET", Level, "", "s3:ListAllMyBuckets")
        {
            Heeds = ["bucket-region", "continuation-token", "max-buckets", "prefix"],
            Handler = ListBuckets.HandleAsync,
            IsAuthorizedByKey = true,
        },
        new("ListDirectoryBuckets", "GET", Level, "", "s3express:ListAllMyDirectoryBuckets")
        {
            Distinction = Distinction.DirectoryBuckets,
        },
        new(
            "WriteGetObjectResponse",
            "POST",
            Level,
            "WriteGetObjectResponse",
            "s3-object-lambda:WriteGetObjectResponse"),
        new("ListenNotification", "GET", Level, "events", "s3:ListenNotification")
        {
            Alternative = " Listen for the events of each bucket separately.",
        },
    ];
}
