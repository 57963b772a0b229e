using System.Net;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers;

/// <summary>Explains why a command has found nothing in a folder or below a prefix, so that it never does nothing silently.</summary>
/// <remarks>An empty source can be right, so it causes a warning. A source that was certainly written wrongly is a failure.</remarks>
internal static class EmptySource
{
    /// <param name="tree">The tree in which nothing was selected.</param>
    /// <param name="report">Receives the warning or the failure.</param>
    /// <param name="isPrefixRequired">Whether a prefix without any object is a failure too.</param>
    /// <param name="cancellationToken">Ends the requests.</param>
    public static async Task ReportAsync(ITree tree, TransferReport report, bool isPrefixRequired, CancellationToken cancellationToken)
    {
        string path = tree.Describe("");
        string shown = path.Length == 0 ? "the source" : path;
        if (tree is not BucketTree { Location: { Prefix.Length: > 0 } location }
            || await location.ListAsync(cancellationToken).AnyAsync(cancellationToken))
        {
            report.Warn($"found nothing in {shown}; it is empty, or all of it is excluded");
        }
        else if (location.Prefix.AsSpan().ContainsAny('*', '?'))
        {
            report.Fail(path, "there is no such prefix, and URLs have no wildcards; name the prefix above the wildcard");
        }
        else if (await IsObjectAsync(location.Client, location.Bucket, location.Prefix[..^1], cancellationToken))
        {
            report.Fail(path, "this is the key of an object and not a prefix; for one object, use cairn cp, mv or rm without --recursive");
        }
        else if (isPrefixRequired)
        {
            report.Fail(path, "there is no object with this prefix; check the name with cairn ls");
        }
        else
        {
            report.Warn($"there is no object below {shown}; check the name with cairn ls");
        }
    }

    private static async Task<bool> IsObjectAsync(S3Client client, string bucket, string key, CancellationToken cancellationToken)
    {
        try
        {
            return key.Length > 0 && await client.DescribeObjectAsync(bucket, key, cancellationToken) is not null;
        }
        catch (S3Exception unreadable) when (unreadable.Status is HttpStatusCode.Forbidden or HttpStatusCode.BadRequest)
        {
            // The access key may be limited to the prefix.
            return false;
        }
    }
}
