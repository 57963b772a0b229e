using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Output;
using Cairn.Cli.Transfers;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn ls</c> and <c>cairn du</c>. The columns of ls are those of the AWS CLI.</summary>
internal static class ListCommand
{
    public static Command BuildList()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "ls",
            "Lists the buckets, or the objects whose keys start with a prefix.",
            [new("List the buckets", "cairn ls"), new("List everything below a prefix", "cairn ls --recursive s3://photos/2026/")]));
        Argument<string?> url = command.AddArgument<string?>("URL", "s3://BUCKET or s3://BUCKET/PREFIX.", ArgumentArity.ZeroOrOne);
        Option<bool> recursive = command.AddFlag("--recursive", "List all keys, instead of grouping them at the next slash.", "-r");
        Option<bool> readable = AddReadable(command);
        Option<bool> summarize =
            command.AddFlag("--summarize", "End with the number and the total size of the objects.");
        Option<string?> bucketPrefix =
            command.AddText("--bucket-name-prefix", "text", "List only buckets whose names start with this.");
        return command.WithJson().WithPages().Build(async session =>
        {
            bool isReadable = session.Parsed.GetValue(readable);
            Operand? operand = ParseListed(session.Parsed.GetValue(url));
            (long Prefixes, long Objects, long Bytes) total = default;
            if (operand is null)
            {
                await ListBucketsAsync(session, session.Parsed.GetValue(bucketPrefix) ?? "");
            }
            else
            {
                total = await ListObjectsAsync(session, operand, session.Parsed.GetValue(recursive), isReadable);
            }

            if (session.Parsed.GetValue(summarize))
            {
                session.Print(
                    ["", $"Total Objects: {total.Objects}", $"   Total Size: {Format(total.Bytes, isReadable)}"],
                    () => new() { ["type"] = "summary", ["objects"] = total.Objects, ["size"] = total.Bytes });
            }

            if (operand is { Path.Length: > 0 } && total.Prefixes + total.Objects == 0)
            {
                throw new FileNotFoundException($"{operand}: no key starts with this prefix");
            }
        });
    }

    public static Command BuildUsage()
    {
        ObjectCommand command = new(new CommandWithExamples(
            "du",
            "Adds up the sizes of the current objects below a prefix, or in each bucket.",
            [new("Show the size of all videos", "cairn du -H s3://photos --include '*.mp4'")]));
        Argument<string?> url = command.AddArgument<string?>("URL", "s3://BUCKET or s3://BUCKET/PREFIX.", ArgumentArity.ZeroOrOne);
        Option<bool> readable = AddReadable(command);
        return command.WithJson().WithFilter().Build(async session =>
        {
            Operand[] folders = session.Parsed.GetValue(url) is { } text and not Operand.Scheme
                ? [Operand.ParseRemote(text)]
                : [.. (await ReadBucketsAsync(session)).Select(bucket => new Operand(bucket.Name, ""))];
            await PatternGuard.ApplyToTreesAsync(session, folders, deletes: false);
            foreach (Operand folder in folders)
            {
                await session.TryAsync(folder, () => AddUpAsync(session, folder, session.Parsed.GetValue(readable)));
            }
        });
    }

    /// <summary>As in the AWS CLI, ls needs no scheme. The result is null if the text names no bucket.</summary>
    private static Operand? ParseListed(string? text) => text switch
    {
        null or "" or Operand.Scheme => null,
        _ when text.Split('/')[0].Contains(':', StringComparison.Ordinal) => Operand.ParseRemote(text),
        _ => Operand.ParseRemote(Operand.Scheme + text),
    };

    private static Option<bool> AddReadable(ObjectCommand command) =>
        command.AddFlag("--human-readable", "Show sizes in KiB, MiB and GiB instead of bytes.", "-H");

    private static Task<IReadOnlyList<S3Bucket>> ReadBucketsAsync(ObjectSession session) =>
        session.Client.ListBucketsAsync(session.Token);

    private static async Task ListBucketsAsync(ObjectSession session, string prefix)
    {
        IReadOnlyList<S3Bucket> buckets = await ReadBucketsAsync(session);
        foreach (S3Bucket bucket in buckets.Where(bucket => bucket.Name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            session.Print(
                $"{Format(bucket.CreatedAt)} {bucket.Name}",
                () => new() { ["type"] = "bucket", ["name"] = bucket.Name, ["createdAt"] = bucket.CreatedAt.UtcDateTime });
        }
    }

    private static async Task<(long Prefixes, long Objects, long Bytes)> ListObjectsAsync(
        ObjectSession session, Operand operand, bool isRecursive, bool isReadable)
    {
        S3ListQuery query =
            new() { Prefix = operand.Path, Delimiter = isRecursive ? null : "/", MaxKeys = session.Options.PageSize };
        int hidden = isRecursive ? 0 : operand.Parent.Path.Length;
        (long Prefixes, long Objects, long Bytes) total = default;
        do
        {
            S3ObjectPage page = await session.Client.ListObjectsAsync(operand.Bucket!, query, session.Token);
            foreach (string prefix in page.CommonPrefixes)
            {
                session.Print($"{"PRE",30} {prefix[hidden..]}", () => new() { ["type"] = "prefix", ["key"] = prefix });
            }

            foreach (S3ListedObject listed in page.Objects)
            {
                session.Print($"{Format(listed.ModifiedAt)} {Format(listed.Size, isReadable),10} {listed.Key[hidden..]}", () => new()
                {
                    ["type"] = "object",
                    ["key"] = listed.Key,
                    ["size"] = listed.Size,
                    ["etag"] = listed.ETag.Trim('"'),
                    ["modifiedAt"] = listed.ModifiedAt.UtcDateTime,
                });
            }

            total.Prefixes += page.CommonPrefixes.Count;
            total.Objects += page.Objects.Count;
            total.Bytes += page.Objects.Sum(listed => listed.Size);
            query = query with { ContinuationToken = page.ContinuationToken };
        }
        while (!string.IsNullOrEmpty(query.ContinuationToken));

        return total;
    }

    private static async Task AddUpAsync(ObjectSession session, Operand folder, bool isReadable)
    {
        using ITree tree = session.OpenTree(folder);
        (long objects, long bytes) = (0, 0);
        await session.RunWithProgressAsync(async () =>
        {
            await foreach (TreeEntry entry in tree.ListAsync(isSorted: false, session.Token))
            {
                (objects, bytes) = (objects + 1, bytes + entry.Size);
                session.Report.CountHandled(1);
            }
        });
        session.Print(
            $"{Format(bytes, isReadable),-14} {objects,9} {(objects == 1 ? "object " : "objects")}  {tree.Describe("")}",
            () => new() { ["path"] = tree.Describe(""), ["objects"] = objects, ["size"] = bytes });
    }

    private static string Format(DateTimeOffset time) => time.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    private static string Format(long bytes, bool isReadable) =>
        isReadable ? ByteSize.Format(bytes) : bytes.ToString(CultureInfo.InvariantCulture);
}
