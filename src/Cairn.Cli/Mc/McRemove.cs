using System.Globalization;
using System.Text.RegularExpressions;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;

namespace Cairn.Cli.Mc;

/// <summary><c>mc rm</c>. It deletes neither buckets, older versions nor local files.</summary>
/// <remarks>Purpose: unlike in cairn rm, a recursive removal takes any prefix, so "logs" includes "logs2".</remarks>
internal static partial class McRemove
{
    public static Task RunAsync(McSession session)
    {
        bool isRecursive = session.Arguments.Has("recursive");
        if (isRecursive && !session.Arguments.Has("force"))
        {
            throw new UsageException("A recursive removal requires --force, because it cannot be undone.");
        }

        if (session.Operands.Any(operand => !operand.TrimEnd('/').Contains('/', StringComparison.Ordinal)))
        {
            throw new UsageException("Name a bucket in each target, as in ALIAS/BUCKET. See also 'cairn rm --help'.");
        }

        double minAge = ParseSeconds(session.Arguments.Find("older-than")) ?? double.NegativeInfinity;
        double maxAge = ParseSeconds(session.Arguments.Find("newer-than")) ?? double.PositiveInfinity;
        TransferOptions options = new() { IsDryRun = session.Report.IsDryRun };
        return session.ForEachAsync(async path =>
        {
            using BucketTree tree = path.RequireBucket().OpenTree(options, session.Report);
            IAsyncEnumerable<TreeEntry> entries =
                isRecursive ? tree.ListAsync(isSorted: false, session.Token) : FindOneAsync(session, path);
            await TreeDeletion.RunAsync(tree, entries.Where(HasAge), options, session.Report, session.Token);
        });

        bool HasAge(TreeEntry entry) =>
            (DateTimeOffset.UtcNow - entry.ModifiedAt).TotalSeconds is var age && age >= minAge && age < maxAge;
    }

    /// <summary>Finds the object, or else the marker of the folder. The name is relative to the path.</summary>
    private static async IAsyncEnumerable<TreeEntry> FindOneAsync(McSession session, McPath path)
    {
        bool isFolder = path.Key.Length == 0 || await path.IsFolderAsync(session.Token);
        string key = isFolder ? path.AsFolder.Key : path.Key;
        if (key.Length > 0 && await path.Client.DescribeObjectAsync(path.Bucket, key, session.Token) is { } found)
        {
            yield return new(key[path.Key.Length..], found.Length, found.ModifiedAt ?? DateTimeOffset.UtcNow);
        }
        else if (isFolder)
        {
            session.Report.Warn($"{path.Operand} is no object; add --recursive and --force to delete what is below it");
        }
        else
        {
            throw McPath.MissingObject();
        }
    }

    private static double? ParseSeconds(string? text)
    {
        if (text is null)
        {
            return null;
        }

        MatchCollection parts = DurationPart().Matches(text);
        if (parts.Sum(part => part.Length) != text.Length)
        {
            throw new UsageException($"'{text}' is not an age such as 7d or 1h30m.");
        }

        return parts.Sum(part => double.Parse(part.ValueSpan[..^1], CultureInfo.InvariantCulture)
            * part.Value[^1] switch { 'w' => 7 * 86400, 'd' => 86400, 'h' => 3600, 'm' => 60, _ => 1 });
    }

    [GeneratedRegex(@"[0-9]+(\.[0-9]+)?[wdhms]")]
    private static partial Regex DurationPart();
}
